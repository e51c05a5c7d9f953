package sh.crit.e2d.snapshot.internal.member;

import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Origin;

/**
 * Reads etcd's auth version (the version of its users and roles) from the member's database file,
 * which lags slightly behind what clients have seen. A companion first requests the version from
 * etcd. Thread-safe.
 *
 * <p>The companion's requests change no data, but add about 12 entries a minute to the Raft log.
 * They cannot detect a change with etcd 3.4, or in the last seconds before the cluster is lost. In
 * those cases, only the database file in companion.etcdDataDir shows the change.
 */
public record MemberUsers(OwnMember member, Path database) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberUsers.class);

  /** Returns the auth version that the file currently has; 0 if it cannot be read. */
  public long version() {
    return member.readAuthVersion(database);
  }

  /**
   * Returns the auth version once the file includes the given revision and Raft index; 0 if the
   * file does not catch up in time.
   */
  public long versionAfter(long revision, long index) {
    try {
      return member.content().authVersion(database, revision, index);
    } catch (E2dException e) {
      LOG.debug("the users and roles at revision {} are not known", revision, e);
      return 0;
    }
  }

  /** Adds the member's auth version to the given state. */
  public Origin addTo(Origin state) {
    long reported = member.askAuthVersion(member.url(), 0);
    long version = reported != 0 ? reported : versionAfter(state.revision(), state.index());
    return version == 0 ? state : state.withAuth(version);
  }

  /** Returns the member's state with its auth version; empty while its etcd does not answer. */
  public Optional<Origin> running() {
    try {
      return Optional.of(member.origin().withAuth(member.authVersion(database)));
    } catch (E2dException e) {
      LOG.debug("the users of a running member are not known", e);
      return Optional.empty();
    }
  }
}
