package sh.crit.e2d.config;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;

/** The types of the values that are more than a text, a number or a path. */
public final class ValueTypes {
  private ValueTypes() {}

  /**
   * One socket.
   *
   * @param bindHost an address literal, {@code 0.0.0.0} for every interface; a name only if it does
   *     not resolve
   * @param advertised the address at which others reach it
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
   * @param configured empty unless an address is set
   * @param loopback empty if the configured address includes loopback, or if it is {@code off}
   */
  public record WebAddresses(Optional<HostPort> configured, Optional<HostPort> loopback) {}

  /**
   * Who decides that a cluster whose majority has lost its data continues with the remaining data.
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
   * @param auto whether incremental backups are used for that until a full backup is worthwhile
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
    /** The format of this version, encrypted or not. */
    SEALED,
    /** The format that the Go version of e2d can restore. */
    E2D
  }

  /** The payload format of a webhook. */
  public enum AlertFormat {
    JSON,
    SLACK,
    ALERTMANAGER
  }
}
