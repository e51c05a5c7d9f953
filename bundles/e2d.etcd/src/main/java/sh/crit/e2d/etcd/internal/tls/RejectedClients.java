package sh.crit.e2d.etcd.internal.tls;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import sh.crit.e2d.internal.notice.WarningSource;

/**
 * Warns about clients whose certificates were rejected recently, with one line for each reason.
 * Anybody who reaches the port can cause a rejection, so only a few addresses are kept, and a
 * warning quotes nothing but addresses and dates. Thread-safe.
 *
 * <p>The warnings do not fail a health check or trigger an alert. A probe that only opens the port
 * causes no warning. A standby, where e2d serves the client port in place of etcd, gives the same
 * warnings without the certificates' dates.
 */
public final class RejectedClients implements WarningSource {
  /** How long a rejection is reported: well above gRPC's maximum backoff of two minutes. */
  private static final Duration REMEMBERED = Duration.ofMinutes(5);

  private static final int MAX_NAMED = 5;

  private static final String OF_CLIENT = "rejected connection on client endpoint";

  /** Older etcds, such as 3.4, do not log on which port they have rejected a connection. */
  private static final String OF_EITHER = "rejected connection";

  private static final Pattern ADDRESS =
      Pattern.compile("\\[?([0-9a-f.:]{2,45})(?:%[^\\]]*)?\\]?:\\d+");
  private static final Pattern DATE =
      Pattern.compile(" is (?:after|before) (\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ)$");

  /**
   * The last rejection of a client.
   *
   * @param client the client's address, with the certificate's validity date if that caused the
   *     rejection
   */
  private record Rejection(String client, boolean mayBeMember, long nanos) {}

  private final LongSupplier clock;

  /**
   * The recent rejections, newest first. One more is kept than a warning lists, so that the warning
   * can say that there are more.
   */
  private final Map<RejectionReason, Deque<Rejection>> recent =
      new EnumMap<>(RejectionReason.class);

  /**
   * Creates an instance that has recorded no rejections.
   *
   * @param clock a monotonic clock, in nanoseconds
   */
  public RejectedClients(LongSupplier clock) {
    this.clock = clock;
  }

  /** Records a rejection if a new entry of etcd's log reports one. */
  public void logged(String message, Map<String, String> fields) {
    boolean either = message.equals(OF_EITHER);
    if (!either && !message.equals(OF_CLIENT)) {
      return;
    }
    String error = fields.getOrDefault("error", "");
    Matcher address = ADDRESS.matcher(fields.getOrDefault("remote-addr", ""));
    if (address.matches()) {
      RejectionReason.ofEtcd(error)
          .ifPresent(reason -> add(reason, address.group(1) + date(reason, error), either));
    }
  }

  /**
   * Extracts the certificate's validity date from an error. The date helps to identify the
   * certificate, whose name etcd does not log.
   */
  private static String date(RejectionReason reason, String error) {
    Matcher date = DATE.matcher(error);
    if (!date.find()) {
      return "";
    }
    return switch (reason) {
      case EXPIRED -> " (valid until " + date.group(1) + ")";
      case NOT_YET_VALID -> " (valid from " + date.group(1) + ")";
      default -> "";
    };
  }

  /**
   * Records a failed handshake on a client port that the node serves in place of etcd, if the
   * certificate was the reason.
   */
  public void failed(InetAddress client, Exception failure) {
    RejectionReason.ofJava(failure)
        .ifPresent(reason -> add(reason, client.getHostAddress(), false));
  }

  private synchronized void add(RejectionReason reason, String client, boolean mayBeMember) {
    Deque<Rejection> rejections = recent.computeIfAbsent(reason, _ -> new ArrayDeque<>());
    rejections.removeIf(earlier -> earlier.client().equals(client));
    rejections.addFirst(new Rejection(client, mayBeMember, clock.getAsLong()));
    if (rejections.size() > MAX_NAMED + 1) {
      rejections.removeLast();
    }
  }

  @Override
  public synchronized List<String> warnings() {
    long now = clock.getAsLong();
    for (Deque<Rejection> rejections : recent.values()) {
      rejections.removeIf(rejection -> now - rejection.nanos() >= REMEMBERED.toNanos());
    }
    recent.values().removeIf(Deque::isEmpty);
    return recent.entrySet().stream()
        .map(entry -> warning(entry.getKey(), entry.getValue(), now))
        .toList();
  }

  private static String warning(RejectionReason reason, Deque<Rejection> rejections, long now) {
    boolean one = rejections.size() == 1;
    String who = one ? "a client" : "clients";
    if (rejections.stream().anyMatch(Rejection::mayBeMember)) {
      who += one ? " or member" : " or members";
    }
    return "etcd rejected %s at %s%s, last %s s ago: %s; %s"
        .formatted(
            who,
            rejections.stream()
                .limit(MAX_NAMED)
                .map(Rejection::client)
                .sorted()
                .collect(Collectors.joining(", ")),
            rejections.size() > MAX_NAMED ? " and more" : "",
            TimeUnit.NANOSECONDS.toSeconds(now - rejections.getFirst().nanos()),
            reason.problem,
            reason.remedy);
  }
}
