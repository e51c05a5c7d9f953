package sh.crit.e2d.launcher.internal.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.io.Reader;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocketFactory;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.machine.PortState;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.internal.etcd.process.RestartPermit.Answer;
import sh.crit.e2d.internal.etcd.process.RestartRecord;
import sh.crit.e2d.transport.http.EtcdPage;
import sh.crit.e2d.transport.tls.ReloadingKeyManager;
import sh.crit.e2d.transport.tls.TlsClient;

/**
 * Asks another member's etcd, at its peer port, whether it lists the same members as the local node
 * recorded during its last run.
 */
final class MemberListCheck {

  /**
   * The connect timeout. It is short, because most members are unreachable right after a power
   * failure, so each start has to wait this long.
   */
  private static final int CONNECT_MILLIS = 250;

  /**
   * The timeout of one request. etcd listens before it has read its data, but answers only
   * afterwards.
   */
  private static final Duration ANSWER = Duration.ofMillis(400);

  private static final Duration READING = Duration.ofSeconds(3);

  private static final long BETWEEN_QUESTIONS_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

  private final RestartRecord record;
  private final RestartPermit.Other other;

  /** Why the other member has not confirmed the member list, in one line. */
  private volatile String doubt = "";

  MemberListCheck(RestartRecord record, RestartPermit.Other other) {
    this.record = record;
    this.other = other;
  }

  /** Queries all members concurrently. */
  static List<Answer> askAll(List<MemberListCheck> questions) {
    List<FutureTask<Answer>> asked = new ArrayList<>();
    for (MemberListCheck question : questions) {
      FutureTask<Answer> task = new FutureTask<>(question::ask);
      new Thread(task, "e2d-ask").start();
      asked.add(task);
    }
    List<Answer> answers = new ArrayList<>();
    try {
      for (FutureTask<Answer> task : asked) {
        answers.add(task.get());
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException("the other members cannot be queried: " + e, e);
    }
    return answers;
  }

  /**
   * Queries the member. Retries for a limited time while the member lists differ, because a
   * starting etcd loads its members one by one.
   */
  Answer ask() {
    // Probe the port first, because a request timeout does not distinguish a machine that is off
    // from an etcd that is starting.
    PortState port = probe(EtcdFirst.address(other.peerUrl()));
    if (port != PortState.OPEN) {
      return port == PortState.REFUSED ? withoutEtcd() : unresponsive();
    }
    long begin = System.nanoTime();
    Optional<Answer> answer = answer();
    while (answer.isEmpty() && System.nanoTime() - begin < READING.toNanos()) {
      LockSupport.parkNanos(BETWEEN_QUESTIONS_NANOS);
      answer = answer();
    }
    Answer last = answer.orElse(Answer.DOUBTFUL);
    if (last == Answer.LISTED) {
      doubt = "";
    }
    return last;
  }

  private Optional<Answer> answer() {
    try (EtcdPage members = new EtcdPage(other.peerUrl() + "/members", ANSWER)) {
      if (other.peerUrl().startsWith("https:")) {
        members.useTls(tls());
        // The host name is not verified, because the cluster ID in the answer identifies the
        // server.
        members.acceptAnyHostName();
      }
      doubt = "the member at " + other.peerUrl() + " does not list the same members";
      boolean same =
          members.isOk()
              && members.hasHeader("X-Etcd-Cluster-Id", HexId.format(record.permit().clusterId()))
              && isSame(peerUrls(members.body()));
      return same ? Optional.of(Answer.LISTED) : Optional.empty();
    } catch (ConnectException e) {
      return Optional.of(withoutEtcd());
    } catch (IOException | GeneralSecurityException e) {
      doubt =
          "the member at " + other.peerUrl() + " did not return its member list: " + e.getMessage();
      return Optional.empty();
    }
  }

  String doubt() {
    return doubt;
  }

  private Answer unresponsive() {
    doubt = "the member at " + other.peerUrl() + " does not answer";
    return Answer.SILENT;
  }

  /**
   * Classifies a member whose etcd is not running. If its e2d runs, that node may be about to
   * restore a backup, or may know that the cluster has continued without this node.
   */
  private Answer withoutEtcd() {
    if (probe(other.gossip()) != PortState.OPEN) {
      doubt = "the member at " + other.peerUrl() + " does not run";
      return Answer.REFUSED;
    }
    doubt = "the node at " + other.gossip() + " runs without its etcd";
    return Answer.DOUBTFUL;
  }

  private static PortState probe(HostPort address) {
    return PortState.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS);
  }

  private SSLSocketFactory tls() throws IOException, GeneralSecurityException {
    return TlsClient.context(
            new ReloadingKeyManager(file("--peer-cert-file="), file("--peer-key-file=")),
            TlsClient.trust(file("--peer-trusted-ca-file=")))
        .getSocketFactory();
  }

  private Path file(String flag) throws IOException {
    return flag(record.commandLine(), flag)
        .map(Path::of)
        .orElseThrow(() -> new IOException("etcd ran without " + flag));
  }

  /** Returns the value of a flag, whose name must include the equals sign: "--cert-file=". */
  static Optional<String> flag(List<String> commandLine, String flag) {
    return commandLine.stream()
        .filter(word -> word.startsWith(flag))
        .map(word -> word.substring(flag.length()))
        .findFirst();
  }

  private boolean isSame(Map<Long, JsonArray> listed) {
    RestartPermit permit = record.permit();
    JsonArray own = new JsonArray();
    own.add(permit.peerUrl());
    return own.equals(listed.get(permit.memberId()))
        && listed.size() == permit.others().size() + 1
        && permit.others().stream().allMatch(member -> listed.containsKey(member.memberId()));
  }

  /** The peer URLs by member ID. */
  private static Map<Long, JsonArray> peerUrls(Reader json) throws IOException {
    Map<Long, JsonArray> members = new HashMap<>();
    try {
      for (JsonElement each : JsonParser.parseReader(new JsonReader(json)).getAsJsonArray()) {
        JsonObject member = each.getAsJsonObject();
        members.put(
            Long.parseUnsignedLong(member.get("id").getAsString()),
            member.getAsJsonArray("peerURLs"));
      }
    } catch (RuntimeException e) {
      throw new IOException("its answer is not a member list", e);
    }
    return members;
  }
}
