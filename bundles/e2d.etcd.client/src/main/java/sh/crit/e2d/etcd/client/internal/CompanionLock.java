package sh.crit.e2d.etcd.client.internal;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdLock;

/**
 * The cluster-wide lock for companions, which can coordinate only through etcd. The lock is
 * normally a key with a lease, but it also works in a full database.
 *
 * <p>A full database refuses keys and leases, but still accepts alarms. The lock is then a marker:
 * an additional NOSPACE alarm for a made-up member ID that encodes the expiry time. A companion
 * raises its marker, lists the alarms through Raft, and withdraws if it sees another marker, so two
 * companions never both succeed. A marker is kept only while a real NOSPACE alarm is active, and
 * {@code etcdctl alarm disarm} removes both alarms.
 */
final class CompanionLock implements EtcdLock {
  private static final Logger LOGGER = LoggerFactory.getLogger(CompanionLock.class);
  private static final String OPERATION = "etcd.lock";
  private static final Duration RELEASE = Duration.ofSeconds(10);

  /**
   * The top 16 bits of a marker. They are followed by the expiry time (32 bits of epoch seconds)
   * and 16 random bits.
   */
  private static final long PREFIX = 0xe2df;

  /**
   * A marker that expires later than this many seconds from now comes from a wrong clock. It is
   * treated as expired, so that it does not keep blocking writes.
   */
  private static final long MAX_LIFE_SECONDS = 600;

  private final EtcdLock keyLock;
  private final AnyMember any;
  private final InstantSource clock;

  CompanionLock(EtcdLock keyLock, AnyMember any, InstantSource clock) {
    this.keyLock = keyLock;
    this.any = any;
    this.clock = clock;
  }

  /** Takes the lock. Never returns {@link Answer.Full}. */
  @Override
  public Answer take(List<String> endpoints, String claim, Duration life, Duration deadline)
      throws E2dException {
    Answer answer = keyLock.take(endpoints, claim, life, deadline);
    if (answer instanceof Answer.Full) {
      KeyOrMarker hold = new KeyOrMarker(endpoints, life, Optional.empty());
      if (hold.takeMarker(deadline)) {
        return new Answer.Taken(hold);
      }
      // Try the key again: the only alarm may have been an expired marker that takeMarker removed.
      answer = keyLock.take(endpoints, claim, life, deadline);
    }
    if (answer instanceof Answer.Taken taken) {
      return new Answer.Taken(new KeyOrMarker(endpoints, life, Optional.of(taken.hold())));
    }
    return answer instanceof Answer.Full ? new Answer.HeldBy("'defrag' on a companion") : answer;
  }

  /**
   * Removes leftover markers once no real alarm is active. Nothing else would remove them, because
   * each member disarms only its own alarm.
   */
  @Override
  public void removeLeftovers(String endpoint, Duration deadline) throws E2dException {
    any.member(
        OPERATION,
        List.of(endpoint),
        deadline,
        true,
        (url, calls, status) -> {
          List<Member> members = calls.knownMembers();
          List<Long> alarms = calls.spaceAlarms();
          // Keep the markers while a CORRUPT alarm is active: before etcd 3.6, disarming the last
          // NOSPACE alarm would also cancel that alarm's effect.
          if (alarms.stream().allMatch(id -> isMarker(id, members))
              && !status.getErrorsList().toString().contains("CORRUPT")) {
            for (long marker : alarms) {
              calls.spaceAlarm(marker, false);
              LOGGER.info("removed a NOSPACE alarm that served as a defragmentation lock");
            }
          }
          return url;
        });
  }

  private static boolean isMarker(long id, List<Member> members) {
    return (id >>> 48) == PREFIX && members.stream().noneMatch(member -> member.id() == id);
  }

  private boolean isExpired(long marker) {
    long left = ((marker >>> 16) & 0xffff_ffffL) - clock.instant().getEpochSecond();
    return left < 0 || left > MAX_LIFE_SECONDS;
  }

  private final class KeyOrMarker implements Hold {
    private final List<String> endpoints;
    private final Duration life;
    private final Optional<Hold> key;

    /**
     * The markers that this holder raised. Includes those whose request failed, because etcd may
     * have applied the request anyway.
     */
    private final Set<Long> raised = new HashSet<>();

    private boolean marked;
    private boolean closed;

    KeyOrMarker(List<String> endpoints, Duration life, Optional<Hold> key) {
      this.endpoints = endpoints;
      this.life = life;
      this.key = key;
    }

    /** Takes or renews the marker. */
    boolean takeMarker(Duration deadline) throws E2dException {
      boolean held = marked;
      try {
        held =
            any.member(OPERATION, endpoints, deadline, false, (url, calls, status) -> mark(calls));
        marked |= held;
        return held;
      } finally {
        if (!held) {
          close();
        }
      }
    }

    private boolean mark(MemberCalls calls) throws E2dException {
      if (!sweep(calls)) {
        return false;
      }
      Set<Long> previous = Set.copyOf(raised);
      long expiry = clock.instant().plus(life).getEpochSecond();
      long marker = (PREFIX << 48) | (expiry << 16) | ThreadLocalRandom.current().nextInt(1 << 16);
      if (raised.add(marker)) {
        calls.spaceAlarm(marker, true);
        lower(calls, previous);
      }
      return sweep(calls);
    }

    /**
     * Disarms expired markers. Returns whether a real alarm is active, no other holder has a
     * marker, and this holder's marker, if it raised one, is still there.
     */
    private boolean sweep(MemberCalls calls) throws E2dException {
      List<Member> members = calls.knownMembers();
      boolean full = false;
      boolean own = false;
      for (long id : calls.spaceAlarms()) {
        if (!isMarker(id, members)) {
          full = true;
        } else if (raised.contains(id)) {
          own = true;
        } else if (isExpired(id)) {
          calls.spaceAlarm(id, false);
        } else {
          return false;
        }
      }
      return full && (own || raised.isEmpty());
    }

    private void lower(MemberCalls calls, Set<Long> markers) throws E2dException {
      for (long marker : markers) {
        calls.spaceAlarm(marker, false);
        raised.remove(marker);
      }
    }

    /** Renews the key or the marker. Thread-safe. */
    @Override
    public synchronized void renew(Duration deadline) throws E2dException {
      if (closed || !(renewKey(deadline) || takeMarker(deadline))) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED,
            OPERATION,
            KEY,
            "the lock was lost: it expired, or somebody disarmed the alarm NOSPACE");
      }
    }

    /** Renews the key. Returns false if the database has filled up, so a marker must be used. */
    private boolean renewKey(Duration deadline) throws E2dException {
      if (marked) {
        return false;
      }
      try {
        key.orElseThrow().renew(deadline);
        return true;
      } catch (E2dException e) {
        if (e.code() != ErrorCode.STORAGE_UNUSABLE) {
          throw e;
        }
        return false;
      }
    }

    @Override
    public synchronized void close() {
      closed = true;
      // Clear the interrupt temporarily, because a cancelled command must remove its marker too.
      boolean interrupted = Thread.interrupted();
      try {
        key.ifPresent(Hold::close);
        if (!raised.isEmpty()) {
          any.member(
              OPERATION,
              endpoints,
              RELEASE,
              true,
              (url, calls, status) -> {
                lower(calls, Set.copyOf(raised));
                return url;
              });
        }
      } catch (E2dException e) {
        LOGGER.warn(
            "cannot remove the NOSPACE alarm that served as a lock; run e2d defrag again: {}",
            e.getMessage());
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  @Override
  public Optional<String> claim(String endpoint, Duration deadline) throws E2dException {
    return Optional.empty();
  }
}
