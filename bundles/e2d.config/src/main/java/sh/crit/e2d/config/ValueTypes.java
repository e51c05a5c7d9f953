package sh.crit.e2d.config;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;

/** The types of configuration values other than strings, numbers and paths. */
public final class ValueTypes {
  private ValueTypes() {}

  /**
   * A socket on which the node listens.
   *
   * @param bindHost the IP address to bind, or {@code 0.0.0.0} for every interface. It is a host
   *     name only if that name does not resolve
   * @param advertised the address at which others reach the socket
   * @param tls whether it uses TLS
   */
  public record Listener(String bindHost, HostPort advertised, boolean tls) {
    /** The port, which the socket both binds and advertises. */
    public int port() {
      return advertised.port();
    }

    /** {@code http[s]://bindHost:port}. */
    public String listenUrl() {
      return scheme() + new HostPort(bindHost, port());
    }

    /** {@code http[s]://advertised}. */
    public String advertisedUrl() {
      return scheme() + advertised;
    }

    private String scheme() {
      return tls ? "https://" : "http://";
    }
  }

  /**
   * Where health, metrics and the status page are served without TLS.
   *
   * @param configured the address set in {@code listen.web}, if any
   * @param loopback the default address on the loopback interface; empty if the configured address
   *     covers it, or if {@code listen.web} is {@code off}
   */
  public record WebAddresses(Optional<HostPort> configured, Optional<HostPort> loopback) {}

  /**
   * Who decides that a cluster continues with the remaining data after a majority of its members
   * have lost theirs.
   */
  public enum Recovery {
    /** The nodes decide, after {@code healthCheckTimeout}. */
    AUTOMATIC,
    /** The operator decides, with {@code e2d recover}. */
    MANUAL
  }

  /**
   * When full backups are made.
   *
   * @param period how often the leader's node brings the backups up to date; zero for never
   * @param auto whether the node takes only incremental backups until a full backup is worthwhile
   */
  public record BackupInterval(Duration period, boolean auto) {}

  /** The compression of backups. */
  public enum Compression {
    NONE,
    GZIP,
    ZSTD
  }

  /** The file format of backups. */
  public enum Format {
    /** e2d's own current format. Despite its name, it is used with and without encryption. */
    SEALED,
    /** The format that the original Go implementation of e2d can restore. */
    E2D
  }

  /** The payload format of a webhook. */
  public enum AlertFormat {
    JSON,
    SLACK,
    ALERTMANAGER
  }
}
