package sh.crit.e2d.testkit.sim;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.etcd.process.Defragmenter;

/** The only version of etcd in a simulation. */
final class SimBinaryManager implements BinaryManager {
  private static final Path BINARY = Path.of("/usr/bin/etcd");

  @Override
  public Difference difference() {
    return Difference.NONE;
  }

  @Override
  public boolean trusts(X509Certificate ca) {
    return true;
  }

  @Override
  public boolean keepsHistory() {
    return false;
  }

  @Override
  public void keepHistory(boolean keep) {
    // This etcd never compacts.
  }

  @Override
  public Path configured() {
    return BINARY;
  }

  @Override
  public String nextVersion() {
    return "3.5.30";
  }

  @Override
  public String version(Path binary) {
    return "3.5.30";
  }

  @Override
  public void check() {
    // It always exists.
  }

  @Override
  public Path keep() {
    return BINARY;
  }

  @Override
  public void preserve() {
    // Its file is never replaced.
  }

  @Override
  public void replace(Path binary, String why) {
    throw new UnsupportedOperationException("nobody upgrades a simulated etcd");
  }

  @Override
  public void reviewFlags(BooleanSupplier serves) throws E2dException {}

  @Override
  public void checkFlags() throws E2dException {}

  @Override
  public Optional<String> refusedFlags() {
    return Optional.empty();
  }

  @Override
  public Path bundled(String version) throws E2dException {
    throw new E2dException(
        ErrorCode.ETCD_MISSING,
        "etcd.locate",
        version,
        "the bundle that runs etcd accepts only paths; specify the full path of the new etcd");
  }

  @Override
  public String versionToJoin(String clusterVersion) throws E2dException {
    return nextVersion();
  }

  @Override
  public List<String> checkUpgrade(Path binary) throws E2dException {
    return List.of();
  }

  @Override
  public long loaded() {
    return 0;
  }

  @Override
  public Defragmenter defragmenter() throws E2dException {
    throw new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        "etcd.defragment",
        "",
        "the bundle that runs etcd cannot defragment it; update e2d.etcd.supervisor");
  }

  @Override
  public void checkAdoption() throws E2dException {}

  @Override
  public List<String> adoptionPlan() throws E2dException {
    return List.of();
  }

  @Override
  public void confirmAdoption(List<String> plan) throws E2dException {}
}
