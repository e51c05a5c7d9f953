package sh.crit.e2d.gossip.internal;

import org.jgroups.Message;
import org.jgroups.protocols.TP;
import org.jgroups.util.MaxOneThreadPerSender;

/**
 * Delivers the states of peers on the thread that has read them. Waking another thread would cost
 * more than processing a state, which never blocks.
 */
final class DirectDelivery extends MaxOneThreadPerSender {
  private DirectDelivery() {}

  /**
   * Installs this policy. Call it after the transport is initialized, because initialization
   * chooses a policy by name.
   */
  static void install(TP transport) {
    DirectDelivery policy = new DirectDelivery();
    policy.init(transport);
    transport.msgProcessingPolicy(policy);
  }

  @Override
  public boolean process(Message message, boolean oob) {
    // Leave JGroups' own protocol messages to the default policy. They have a second header besides
    // that of the transport.
    if (!oob || !message.isFlagSet(Message.Flag.NO_RELIABILITY) || message.getNumHeaders() > 1) {
      return super.process(message, oob);
    }
    new Handler(message).run();
    return true;
  }

  /** JGroups lets only subclasses create this handler. */
  private final class Handler extends SingleMessageHandler {
    Handler(Message message) {
      super(message);
    }
  }
}
