package sh.crit.e2d.core.internal;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.etcd.process.Defragmenter;

/** The running etcd program and the configured one, as the test sets. */
public final class BenchBinaryManager implements BinaryManager, Defragmenter {
  public static final Path BINARY = Path.of("/usr/bin/etcd");

  /** The version at the next start. */
  public String version = "3.5.30";

  /** The differences between the running etcd and the configuration. */
  public Difference difference = Difference.NONE;

  /** Whether the running program can be copied. */
  public boolean space = true;

  /** The replacement programs, in order. */
  public final List<String> replaced = new ArrayList<>();

  /** How much of its database the running etcd has loaded. */
  public long loaded;

  /** Why the defragmentation was abandoned. */
  public Optional<String> abandoned = Optional.empty();

  /** The versions that refuse the flags. */
  public List<String> refusing = List.of();

  private final BenchEtcds etcds;
  private final BooleanSupplier running;

  BenchBinaryManager(BenchEtcds etcds, BooleanSupplier running) {
    this.etcds = etcds;
    this.running = running;
  }

  @Override
  public long loaded() {
    return loaded;
  }

  @Override
  public Defragmenter defragmenter() {
    return this;
  }

  @Override
  public void run() throws E2dException {
    if (running.getAsBoolean() || abandoned.isPresent()) {
      throw new E2dException(
          ErrorCode.CANCELLED, "etcd.defragment", "", abandoned.orElse("etcd runs"));
    }
    etcds.shrink(1);
  }

  @Override
  public void abandon(String why) {
    abandoned = Optional.of(why);
  }

  @Override
  public Difference difference() {
    return difference;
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
    return version;
  }

  @Override
  public String versionToJoin(String clusterVersion) throws E2dException {
    if (refusing.contains(clusterVersion)) {
      throw new E2dException(ErrorCode.BAD_CONFIGURATION, "etcd.flags", "", "refuses them");
    }
    return version;
  }

  @Override
  public String version(Path binary) {
    return version;
  }

  @Override
  public void check() {
    // It is always there.
  }

  @Override
  public void check(long inUse) throws E2dException {
    preserve();
  }

  @Override
  public Path keep() {
    return Path.of("/former/etcd");
  }

  @Override
  public void preserve() throws E2dException {
    if (!space) {
      throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "etcd.keep", "", "no room for a copy");
    }
  }

  @Override
  public void replace(Path binary, String why) {
    replaced.add(binary + ": " + why);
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
  public List<String> checkUpgrade(Path binary) throws E2dException {
    return List.of();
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
