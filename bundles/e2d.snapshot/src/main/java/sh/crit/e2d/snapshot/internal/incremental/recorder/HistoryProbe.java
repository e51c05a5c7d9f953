package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.etcd.WatchBacklog;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainEnds;
import sh.crit.e2d.snapshot.internal.member.OwnMember.Lineage;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Checks whether the etcd member has the same history as a stored backup and its changes. This
 * detects a rollback even if clients have since written past the last stored revision. The last
 * recorded change is compared first, which works for any size and version of etcd. The hash of
 * etcd's data is compared second, because computing it delays writes. Thread-safe.
 *
 * @param database the member's database file, used to measure the backlog: the past changes that a
 *     new watch would request
 */
public record HistoryProbe(Recorder.Sources sources, Optional<Path> database) {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryProbe.class);
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** Opens the store, and compares the member with a backup and its changes. */
  public Lineage compare(Listing listing, Entry backup) throws E2dException {
    try (Catalog catalog = sources.store().open()) {
      return compare(catalog, listing, sources.chains().follow(catalog, backup));
    }
  }

  public Lineage compare(Catalog catalog, Listing listing, Chain chain) throws E2dException {
    boolean sameEnd = false;
    try {
      Optional<Chain> recorded =
          chain.hasChunks()
              ? Optional.of(chain)
              : new ChainEnds(sources).previous(catalog, listing, chain.base());
      Lineage found = recorded.isEmpty() ? Lineage.UNKNOWN : compareEnd(catalog, recorded.get());
      if (found == Lineage.OTHER) {
        return found;
      }
      sameEnd = found == Lineage.SAME && recorded.get().reach() >= chain.reach();
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED
          || (e.code() == ErrorCode.UNREACHABLE && !Failures.isOfEtcd(e))) {
        throw e;
      }
      LOG.debug("the last recorded change is not compared with the member", e);
    }
    // Compare the hash even if the last change matches, because a client may have repeated the same
    // write after a rollback.
    Lineage hashed = compareHash(chain);
    return hashed == Lineage.UNKNOWN && sameEnd ? Lineage.SAME : hashed;
  }

  public Lineage compareHash(Chain chain) throws E2dException {
    return sources.member().lineage(chain.base(), sources.member().status().version());
  }

  private Lineage compareEnd(Catalog catalog, Chain chain) throws E2dException {
    long behind = sources.member().status().revision() - chain.reach();
    boolean near = behind >= 0 && behind <= WatchBacklog.MAX_REVISIONS;
    if (!near || chain.base().hasSuspectChanges() || hasLargeBacklog(chain)) {
      return Lineage.UNKNOWN;
    }
    Optional<Revision> stored = sources.chunks().last(catalog.store(), chain);
    try (EtcdChanges.Feed feed =
        sources.changes().watch(sources.member().endpoint(), chain.reach(), DEADLINE)) {
      Optional<Revision> sent = feed.next(DEADLINE).filter(r -> r.number() == chain.reach());
      if (sent.isEmpty() || stored.isEmpty()) {
        return Lineage.UNKNOWN;
      }
      return ChainRecording.contradicts(sent.get(), stored.get()) ? Lineage.OTHER : Lineage.SAME;
    }
  }

  public boolean hasLargeBacklog(Chain chain) throws E2dException {
    EtcdCluster.MemberStatus now = sources.member().status();
    long reach = chain.reach();
    try {
      if (database.isPresent()) {
        return sources
            .member()
            .content()
            .changesExceed(database.get(), reach, now.revision(), WatchBacklog.MAX_BYTES);
      }
    } catch (E2dException e) {
      LOG.debug("without the member's file, the size of a backlog is estimated", e);
    }
    Entry base = chain.base();
    return new WatchBacklog(now.revision() - reach, now.dbInUse())
        .seemsTooLarge(
            base.databaseBytes().orElse(now.dbInUse()),
            reach - base.origin().revision(),
            chain.bytes());
  }
}
