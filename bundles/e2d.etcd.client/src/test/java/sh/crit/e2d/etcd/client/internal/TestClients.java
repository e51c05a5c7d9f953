package sh.crit.e2d.etcd.client.internal;

import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdLock;

/** Clients for the tests of other packages. */
public final class TestClients {

  private TestClients() {}

  public static EtcdClient of(PemFiles pem) {
    return new EtcdClient(pem);
  }

  public static EtcdLock lock(EtcdClient client) {
    return client.lock(TestClients::owner);
  }

  static LockOwner owner() {
    return new LockOwner("node", "process");
  }
}
