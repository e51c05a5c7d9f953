package sh.crit.e2d.web.internal.alert;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.node.DeliveryView;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.spi.http.Reply;

/**
 * Decides when alerts are sent. Every node tracks the cluster's state, but only the responsible
 * node sends an alert, once the state has differed from the last alert for long enough. An alert
 * counts as sent when one receiver has accepted it. It is retried for the other receivers until a
 * newer alert replaces it. Thread-safe.
 *
 * <p>The leader's node is responsible, or else the node whose name sorts first. Without secured
 * gossip, anybody can pose as a node. A node then puts no text from other nodes into its alerts,
 * and ignores their claims to have sent an alert. As a result, a new leader's node repeats
 * unresolved alerts, and every node that sees a problem sends its own alert once that is 10 minutes
 * overdue.
 */
public final class Alerter {
  private static final Logger LOG = LoggerFactory.getLogger(Alerter.class);
  private static final long RETRY = Duration.ofSeconds(30).toNanos();
  private static final long REPEAT = Duration.ofMinutes(1).toNanos();

  /** How long a newly responsible node waits, to learn which alerts its predecessor has sent. */
  private static final long HANDOVER = Duration.ofSeconds(3).toNanos();

  /**
   * How long this node waits before sending a due alert itself, if the responsible node is not
   * authenticated.
   */
  private static final long UNPROVEN = Duration.ofMinutes(10).toNanos();

  /**
   * How long this node waits before sending a due alert itself, if the responsible node is
   * unhealthy.
   */
  private static final long DEPUTY = Duration.ofSeconds(30).toNanos();

  /** After an event (a one-time alert), events with the same cause are suppressed this long. */
  private static final long QUIET = Duration.ofMinutes(10).toNanos();

  /** The maximum number of events that are kept for retries to failing receivers. */
  private static final int MAX_EVENTS = 32;

  private final List<Receiver> receivers;
  private final long after;
  private final SentAlerts sent;
  private final Executor calls;
  private final LongSupplier nanos;
  private final Map<String, Change> changes = new HashMap<>();
  private final Map<String, SentAlert> sentFromHere = new HashMap<>();
  private final Map<List<String>, Delivery> deliveries = new HashMap<>();
  private final Map<String, String> problems = new TreeMap<>();

  /** The last delivery of an event, keyed by the event's cause and the receiver. */
  private final Map<List<String>, Delivery> events = new LinkedHashMap<>();

  private OptionalLong senderSince = OptionalLong.empty();
  private boolean deputy;

  /**
   * A state change for which no alert has been sent yet.
   *
   * @param step the cause of the last alert, and the new cause
   */
  private record Change(List<String> step, long sinceNanos) {}

  /** The last attempt to deliver an alert of one topic to one receiver. */
  private static final class Delivery {
    SentAlert what;
    Optional<Alert> ended = Optional.empty();
    long atNanos;
    boolean running;
    boolean taken;
  }

  /**
   * @param after how long a state change must last before it causes an alert
   * @param calls the executor for deliveries, which block
   */
  public Alerter(
      List<Receiver> receivers,
      Duration after,
      SentAlerts sent,
      Executor calls,
      LongSupplier nanos) {
    this.receivers = List.copyOf(receivers);
    this.after = after.toNanos();
    this.sent = sent;
    this.calls = calls;
    this.nanos = nanos;
  }

  public boolean hasReceivers() {
    return !receivers.isEmpty();
  }

  /**
   * Whether an alert is pending. This node then needs to know which alerts the other nodes send.
   */
  public synchronized boolean isPending() {
    return !changes.isEmpty();
  }

  /**
   * Sets whether this node sends due alerts if the responsible node fails to. An unhealthy node
   * remains the responsible one, because nodes that disagree about which node is unhealthy could
   * otherwise all wait for each other.
   */
  public synchronized void deputize(boolean stepsIn) {
    deputy = stepsIn;
  }

  /**
   * Sends an event (a one-time alert) at once, even if this node is not the responsible one. {@link
   * #sendDue} retries the event until each receiver has accepted it.
   */
  public synchronized void announce(Alert event) {
    long now = nanos.getAsLong();
    events.values().removeIf(old -> old.taken && !old.running && now - old.atNanos >= QUIET);
    while (events.size() > MAX_EVENTS) {
      events.remove(events.keySet().iterator().next());
    }
    for (Receiver receiver : receivers) {
      Delivery delivery =
          events.computeIfAbsent(List.of(event.cause(), receiver.key()), key -> new Delivery());
      if (!delivery.running && (delivery.what == null || now - delivery.atNanos >= QUIET)) {
        start(receiver, delivery, sent.next(event), now);
      }
    }
  }

  /** Stops retrying an event, because another node has sent it. */
  synchronized void withdraw(Alert event) {
    events.keySet().removeIf(key -> key.get(0).equals(event.cause()));
  }

  private void retryEvents(Receiver receiver, long now) {
    events.forEach((key, delivery) -> {
      boolean failed = !delivery.running && !delivery.taken && now - delivery.atNanos >= RETRY;
      if (failed && key.get(1).equals(receiver.key())) {
        start(receiver, delivery, delivery.what, now);
      }
    });
  }

  /**
   * Compares the current state with the last alerts, and sends the alerts that are due.
   *
   * @param current the current state, as one alert for each topic whose state is known
   * @param sender whether this node is responsible for sending
   * @param proven whether the other nodes are authenticated. If not, anybody may claim to be
   *     responsible, and nodes do not learn what the others have sent. This node then also sends
   *     alerts that are long overdue, and updates or resolves its own alerts.
   */
  public synchronized void sendDue(List<Alert> current, boolean sender, boolean proven) {
    long now = nanos.getAsLong();
    senderSince = sender ? OptionalLong.of(senderSince.orElse(now)) : OptionalLong.empty();
    changes.keySet().retainAll(current.stream().map(Alert::topic).toList());
    boolean inTurn = now - senderSince.orElse(now) >= HANDOVER;
    receivers.forEach(receiver -> retryEvents(receiver, now));
    Set<String> due = new HashSet<>();
    for (Alert alert : current) {
      if (hasLasted(alert, now) && (inTurn || isLeftToThisNode(alert, proven, now))) {
        due.add(alert.topic());
        Optional<SentAlert> last = sent.last(alert.topic());
        receivers.forEach(receiver -> send(receiver, delivery(alert, receiver), alert, last, now));
      }
    }
    for (SentAlert last : sent.all()) {
      if (!due.contains(last.alert().topic()) && !last.alert().topic().equals(Alert.DELETION)) {
        receivers.forEach(receiver ->
            sendAgain(
                receiver,
                delivery(last.alert(), receiver),
                last,
                inTurn || !proven || (deputy && sentFromHere.containsValue(last)),
                now));
      }
    }
  }

  private boolean isLeftToThisNode(Alert alert, boolean proven, long now) {
    long overdue = now - changes.get(alert.topic()).sinceNanos() - after;
    if (proven) {
      return deputy && senderSince.isEmpty() && overdue >= DEPUTY;
    }
    return sent.last(alert.topic()).filter(last -> last.alert().isFiring()).isPresent()
        || overdue >= UNPROVEN;
  }

  /**
   * Whether a state change has lasted long enough for an alert. After a healthy state, the time
   * counts from the start of the problem, even if the cause keeps changing. Once an alert is
   * firing, the time restarts with each new cause.
   */
  private boolean hasLasted(Alert alert, long now) {
    String announced =
        sent.last(alert.topic()).map(last -> last.alert().cause()).orElse(Alert.FINE);
    if (announced.equals(alert.cause())) {
      changes.remove(alert.topic());
      return false;
    }
    List<String> step = List.of(announced, announced.equals(Alert.FINE) ? "" : alert.cause());
    Change change =
        changes.merge(
            alert.topic(),
            new Change(step, now),
            (old, fresh) -> old.step().equals(step) ? old : fresh);
    return now - change.sinceNanos() >= after;
  }

  private Delivery delivery(Alert alert, Receiver receiver) {
    return deliveries.computeIfAbsent(
        List.of(alert.topic(), receiver.key()), key -> new Delivery());
  }

  private void send(
      Receiver receiver, Delivery delivery, Alert alert, Optional<SentAlert> last, long now) {
    long number = last.map(SentAlert::number).orElse(0L) + 1;
    boolean tried = delivery.what != null && delivery.what.number() == number;
    if (!delivery.running && (!tried || now - delivery.atNanos >= RETRY)) {
      delivery.ended = last.map(SentAlert::alert).filter(Alert::isFiring);
      start(receiver, delivery, new SentAlert(number, alert), now);
    }
  }

  /**
   * Retries or repeats the last alert. A node keeps retrying its own failed delivery even after it
   * has stopped being responsible, because no other node knows of that delivery.
   */
  private void sendAgain(
      Receiver receiver, Delivery delivery, SentAlert last, boolean inTurn, long now) {
    boolean same = last.equals(delivery.what);
    // The receiver missed this node's alert, because an earlier alert was still being delivered to
    // it.
    boolean missed = !same && last.equals(sentFromHere.get(last.alert().topic()));
    boolean failed = same && !delivery.taken && now - delivery.atNanos >= RETRY;
    boolean repeats =
        inTurn
            && receiver.needsRepetition()
            && last.alert().isFiring()
            && (!same || now - delivery.atNanos >= REPEAT);
    if (!delivery.running && (missed || failed || repeats)) {
      if (missed) {
        delivery.ended =
            Optional.ofNullable(delivery.what).map(SentAlert::alert).filter(Alert::isFiring);
      } else if (!failed) {
        delivery.ended = Optional.empty();
      }
      start(receiver, delivery, last, now);
    }
  }

  private void start(Receiver receiver, Delivery delivery, SentAlert what, long now) {
    delivery.what = what;
    delivery.atNanos = now;
    delivery.running = true;
    Optional<Alert> ended = delivery.ended;
    calls.execute(() ->
        Loop.retryWhileOutOfMemory(() -> finish(delivery, deliver(receiver, what.alert(), ended))));
  }

  private synchronized void finish(Delivery delivery, DeliveryView result) {
    delivery.running = false;
    delivery.taken = result.problem().isEmpty();
    if (delivery.taken && !sent.all().contains(delivery.what)) {
      LOG.info("an alert was sent: {}", Reply.line(KeyNames.hide(delivery.what.alert().summary())));
      sent.add(delivery.what);
      sentFromHere.put(delivery.what.alert().topic(), delivery.what);
    }
  }

  private DeliveryView deliver(Receiver receiver, Alert alert, Optional<Alert> ended) {
    String problem;
    try {
      problem = receiver.deliver(alert, ended);
    } catch (RuntimeException | Error e) {
      // Omit the exception's message, which might contain the receiver's secret.
      problem = JavaInstallation.explain(e).orElse("failed with " + e.getClass().getSimpleName());
    }
    note(receiver.key(), problem);
    return new DeliveryView(receiver.key(), problem);
  }

  private synchronized void note(String key, String problem) {
    if (problem.isEmpty()) {
      problems.remove(key);
    } else if (!problem.equals(problems.put(key, problem))) {
      LOG.warn("{} did not accept an alert: {}", key, problem);
    }
  }

  /** Sends a test alert to each receiver, one after the other. */
  public List<DeliveryView> test(String cluster, String node, Instant now) {
    Alert test =
        new Alert(
            Alert.TEST,
            "degraded",
            "test",
            "This is a test alert from e2d; nothing is wrong.",
            "",
            "",
            HumanText.time(now),
            cluster,
            node);
    return receivers.stream().map(receiver -> deliver(receiver, test, Optional.empty())).toList();
  }

  /** Returns one line for each receiver that did not accept its last alert. */
  public synchronized List<String> warnings() {
    return problems.entrySet().stream()
        .map(each ->
            each.getKey()
                + " did not accept the last alert: "
                + each.getValue()
                + "; test it with e2d test-alert")
        .toList();
  }
}
