package sh.crit.e2d.gossip.internal;

import org.jgroups.Message;
import org.jgroups.protocols.TP;
import org.jgroups.util.MaxOneThreadPerSender;

/**
 * A JGroups policy that processes a peer's state message on the thread that has read it. Waking
 * another thread would cost more than the processing, which never blocks.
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
    // Leave everything but state messages to the default policy. JGroups' own protocol messages are
    // recognized by a second header in addition to the transport's.
    if (!oob || !message.isFlagSet(Message.Flag.NO_RELIABILITY) || message.getNumHeaders() > 1) {
      return super.process(message, oob);
    }
    new Handler(message).run();
    return true;
  }

  /** Exists only because JGroups restricts the handler's constructor to subclasses. */
  private final class Handler extends SingleMessageHandler {
    Handler(Message message) {
      super(message);
    }
  }
}
