package sh.crit.e2d.db.testing;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Three real members. */
public final class RealCluster implements AutoCloseable {
  private static final Pattern MEMBER = Pattern.compile("\"member_id\":(\\d+)");
  private static final Pattern LEADER = Pattern.compile("\"leader\":(\\d+)");

  private final List<RealEtcd> members;
  private final String tickets;

  /** Starts them. */
  public RealCluster(Path dir) {
    members = Stream.of("one", "two", "three").map(n -> new RealEtcd(n, dir, "http")).toList();
    tickets = members.stream().map(RealEtcd::initialMember).collect(Collectors.joining(","));
    members.forEach(member ->
        member
            .with("--unsafe-no-fsync")
            .with("--heartbeat-interval=50")
            .with("--election-timeout=500"));
    members.forEach(member -> member.start("new", tickets));
    members.forEach(RealEtcd::awaitServing);
  }

  /** Returns the client URLs of all three. */
  public E2dbConfig config() {
    return E2dbConfig.of(members.stream().map(m -> m.clientUrl).toArray(String[]::new));
  }

  /** Returns the current leader. */
  public RealEtcd leader() {
    return await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> members.stream().filter(RealEtcd::isAlive).filter(RealCluster::leads).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private static boolean leads(RealEtcd member) {
    String status = member.etcdctl("endpoint", "status", "-w", "json");
    Matcher id = MEMBER.matcher(status);
    Matcher leader = LEADER.matcher(status);
    return id.find() && leader.find() && id.group(1).equals(leader.group(1));
  }

  /** Starts a killed member again. */
  public void restart(RealEtcd member) {
    member.start("new", tickets).awaitServing();
  }

  @Override
  public void close() {
    members.forEach(RealEtcd::close);
  }
}
