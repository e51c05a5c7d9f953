package sh.crit.e2d.snapshot.internal.member;

import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Origin;

/**
 * Reads etcd's auth version (the version of its users and roles) from the member's database file,
 * which lags slightly behind what clients have seen. A companion asks the cluster first. Safe for
 * several threads.
 *
 * <p>The companion's request changes no data, but adds about 12 entries a minute to etcd's log.
 * With etcd 3.4, and in the last seconds before the cluster is lost, only the file in
 * companion.etcdDataDir shows a change.
 */
public record MemberUsers(OwnMember member, Path database) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberUsers.class);

  /** Returns the auth version that the file currently has; 0 if it cannot be read. */
  public long version() {
    return member.readAuthVersion(database);
  }

  /**
   * Returns an auth version that includes all changes up to a revision and a log index; 0 if the
   * file does not provide it in time.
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
