package sh.crit.e2d.storage.s3.internal;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.spi.http.Proxies;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.regions.Region;

/**
 * The state that all S3 backup stores with the same settings share. Each task opens a new store,
 * which happens every few seconds during incremental backups. Sharing avoids building a client,
 * fetching credentials and testing the server each time.
 */
final class S3Connection {
  private static final Duration BETWEEN_SWEEPS = Duration.ofHours(1);
  private static final Duration BUCKET_KNOWN = Duration.ofMinutes(1);
  private static final Pattern REGION = Pattern.compile("<Region>([a-z0-9-]{1,40})</Region>");
  private static final Set<String> OF_REGION =
      Set.of("AuthorizationHeaderMalformed", "InvalidRegionName");

  private final Proxies proxies;
  private final RoleSession.Lease lease = new RoleSession.Lease();
  private final Set<String> logged = ConcurrentHashMap.newKeySet();
  private final Map<String, Instant> swept = new ConcurrentHashMap<>();
  private final Map<String, Instant> bucketsSeen = new ConcurrentHashMap<>();
  private final Map<Optional<URI>, LazyClient> clients = new ConcurrentHashMap<>();
  private final PrivateCa authority = new PrivateCa();
  private volatile Optional<Region> region = Optional.empty();
  private AwsCredentialsProvider chain;

  S3Connection(Proxies proxies) {
    this.proxies = proxies;
  }

  Proxies proxies() {
    return proxies;
  }

  PrivateCa authority() {
    return authority;
  }

  /**
   * Returns the shared client for a location. There is one for S3, and one for each region of
   * DigitalOcean Spaces.
   */
  LazyClient client(Location location, Supplier<LazyClient> maker) {
    return clients.computeIfAbsent(location.spaces(), any -> maker.get());
  }

  void sawBucket(Location location, Instant now) {
    bucketsSeen.put(location.base(), now);
  }

  /**
   * Whether the bucket was seen a moment ago. If so, callers assume that it still exists, because
   * only an empty bucket can be deleted.
   */
  boolean knowsBucket(Location location, Instant now) {
    Instant seen = bucketsSeen.get(location.base());
    return seen != null && Duration.between(seen, now).abs().compareTo(BUCKET_KNOWN) < 0;
  }

  RoleSession.Lease lease() {
    return lease;
  }

  /**
   * Returns credentials from the SDK's default provider chain, which tries system properties,
   * environment variables, the web identity, the profile, the container's role and the machine's
   * role.
   */
  AwsCredentials ofEnvironment() {
    // Resolve outside the lock, because the call may renew expiring credentials, which takes a
    // while.
    AwsCredentialsProvider asked = chain();
    try {
      return SdkClassLoader.with(asked::resolveCredentials);
    } catch (SdkClientException e) {
      // Discard the chain: it sticks to the first source that provided credentials, but another
      // source may have some by now. Keep the chain if its source is merely unreachable, because
      // another source may have fewer permissions.
      if (!S3Errors.isOfNetwork(e)) {
        forget(asked);
      }
      throw e;
    }
  }

  @SuppressWarnings("ReferenceEquality") // Compare by identity, because another thread may have
  // replaced the chain.
  private synchronized void forget(AwsCredentialsProvider failed) {
    if (chain == failed) {
      chain = null;
    }
  }

  private synchronized AwsCredentialsProvider chain() {
    if (chain == null) {
      chain =
          DefaultCredentialsProvider.builder()
              // Reload the profile file when it changes, because another process may renew the
              // credentials in it.
              .profileFile(ProfileFileSupplier.defaultSupplier())
              .build();
    }
    return chain;
  }

  /**
   * Discards credentials that the server has rejected, so that the next request fetches new ones.
   */
  void forgetCredentials() {
    synchronized (this) {
      chain = null;
    }
    // Call this outside the lock to avoid a deadlock: a thread that renews the role session holds
    // the lease's lock, and needs this object's lock to get the chain.
    lease.forget();
  }

  /**
   * Records a key, and returns whether it is new. Used to log a message only once, and to remember
   * a server's quirks.
   */
  boolean first(String what) {
    return logged.add(what);
  }

  boolean isRecorded(String what) {
    return logged.contains(what);
  }

  boolean isSweepDue(String what, Instant now) {
    Instant last = swept.get(what);
    boolean due = last == null || now.isAfter(last.plus(BETWEEN_SWEEPS));
    if (due) {
      swept.put(what, now);
    }
    return due;
  }

  /** Returns the region that the server requires in signatures; empty until it has rejected one. */
  Optional<Region> region() {
    return region;
  }

  /**
   * If a response rejects a request's region, records the region that the server expects.
   *
   * @param before the region of the rejected request; another store may have recorded the right one
   *     since that request was sent
   * @return whether the recorded region differs from the request's, which should then be retried
   */
  boolean learnsRegion(AwsServiceException refusal, Region before, Region otherwise) {
    if (!OF_REGION.contains(S3Errors.code(refusal))) {
      return false;
    }
    Matcher named =
        REGION.matcher(
            refusal.awsErrorDetails().rawResponse() == null
                ? ""
                : refusal.awsErrorDetails().rawResponse().asUtf8String());
    Region other = named.find() ? Region.of(named.group(1)) : otherwise;
    region = Optional.of(other);
    return !other.equals(before);
  }
}
