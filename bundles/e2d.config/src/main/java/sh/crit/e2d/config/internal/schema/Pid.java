package sh.crit.e2d.config.internal.schema;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PIDs of e2d's configurations in Config Admin, in the order of publication. CORE is last,
 * because it needs the others.
 */
public enum Pid {
  CERTIFICATES("sh.crit.e2d.certificates"),
  ETCD("sh.crit.e2d.etcd"),
  GOSSIP("sh.crit.e2d.gossip"),
  STATIC_DISCOVERY("sh.crit.e2d.discovery.static"),
  SHELL("sh.crit.e2d.shell"),
  S3("sh.crit.e2d.storage.s3"),
  DB("sh.crit.e2d.db"),
  PLUGINS("sh.crit.e2d.plugins"),
  SNAPSHOT("sh.crit.e2d.snapshot"),
  RECOVERY("sh.crit.e2d.recovery"),
  WEB("sh.crit.e2d.web"),
  VITALS("sh.crit.e2d.vitals"),
  KEYSPACE("sh.crit.e2d.keyspace"),
  COMPANION("sh.crit.e2d.companion"),
  CORE("sh.crit.e2d.core");

  private final String id;

  Pid(String id) {
    this.id = id;
  }

  public String id() {
    return id;
  }

  /** Returns the constant for a PID; empty if the PID is not one of e2d's. */
  public static Optional<Pid> of(String id) {
    return Stream.of(values()).filter(pid -> pid.id.equals(id)).findFirst();
  }
}
