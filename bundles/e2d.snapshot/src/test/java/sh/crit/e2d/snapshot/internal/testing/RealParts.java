package sh.crit.e2d.snapshot.internal.testing;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.snapshot.internal.stubs.EtcdClusterStub;
import sh.crit.e2d.snapshot.internal.stubs.EtcdContentStub;
import sh.crit.e2d.snapshot.internal.stubs.EtcdRestoreStub;

/** Services of etcd that use its own command line tools. */
public final class RealParts implements EtcdContentStub, EtcdClusterStub, EtcdRestoreStub {
  private static final List<Ballot.InitialMember> ALONE =
      List.of(new Ballot.InitialMember("default", "http://localhost:2380"));

  private final CtlEtcd own;
  private final Path dir;
  private CtlEtcd temporary;

  public RealParts(CtlEtcd own, Path dir) {
    this.own = own;
    this.dir = dir;
  }

  private CtlEtcd at(String endpoint) {
    return temporary != null && endpoint.equals(temporary.endpoint) ? temporary : own;
  }

  @Override
  public Snapshot snapshot(String endpoint, Duration silence) {
    return own.snapshot();
  }

  @Override
  public Proof prove(String endpoint, long revision, Duration deadline) {
    return at(endpoint).prove(revision);
  }

  @Override
  public MemberStatus status(String endpoint, Duration deadline) {
    JsonObject status = own.status();
    JsonObject header = status.getAsJsonObject("header");
    return new MemberStatus(
        header.get("cluster_id").getAsBigInteger().longValue(),
        header.get("member_id").getAsBigInteger().longValue(),
        status.get("leader").getAsBigInteger().longValue(),
        status.get("raftTerm").getAsLong(),
        status.get("raftIndex").getAsLong(),
        header.get("revision").getAsLong(),
        status.get("dbSize").getAsLong(),
        false,
        status.get("version").getAsString(),
        List.of(),
        "",
        "",
        status.get("dbSize").getAsLong(),
        0,
        status.get("raftIndex").getAsLong());
  }

  @Override
  public void restore(Request order) throws E2dException {
    try {
      CtlEtcd.restore(order, dir.resolve("etcdutl.log"));
    } catch (Exception e) {
      throw new E2dException(ErrorCode.FAILED, "restore", "etcdutl", "etcdutl failed", e);
    }
  }

  @Override
  public void adopt(Path prepared) {
    throw new AssertionError("nothing of this node is touched");
  }

  @Override
  public TemporaryEtcd temporary(Path database, boolean hashed, Path workDir) throws E2dException {
    restore(Request.keepingLeases(database, hashed, workDir, "default", ALONE, "scratch", 0));
    try {
      temporary = new CtlEtcd(workDir, dir, false);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return new TemporaryEtcd() {
      @Override
      public String endpoint() {
        return temporary.endpoint;
      }

      @Override
      public void close() {
        temporary.close();
      }
    };
  }

  @Override
  public Optional<String> get(List<String> endpoints, String key, Duration deadline) {
    return Optional.empty();
  }

  @Override
  public boolean mark(
      List<String> endpoints, String prefix, String marker, String value, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ClusterReading read(List<String> endpoints, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<Member> known(String endpoint, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Member addLearner(List<String> endpoints, String peerUrl, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void readdress(List<String> endpoints, long memberId, String peerUrl, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void promote(List<String> endpoints, long memberId, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void moveLeader(List<String> endpoints, long memberId, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void downgrade(List<String> endpoints, String version, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void defragment(String endpoint, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void remove(List<String> endpoints, long memberId, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void acceptWrites(List<String> endpoints, Duration deadline) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void settle(String endpoint, Duration deadline) {
    throw new UnsupportedOperationException();
  }
}
