package sh.crit.e2d.testkit.sim;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import sh.crit.e2d.internal.etcd.process.EtcdProgram;

/** The only version of etcd in a simulation. */
final class SimProgram implements EtcdProgram {
  private static final Path BINARY = Path.of("/usr/bin/etcd");

  @Override
  public Difference difference() {
    return Difference.NONE;
  }

  @Override
  public boolean trusts(X509Certificate authority) {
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
}
