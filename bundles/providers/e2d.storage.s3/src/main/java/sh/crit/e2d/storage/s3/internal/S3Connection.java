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
 * The state that all stores with the same settings share. A store is opened for each task, which is
 * every few seconds during incremental backups, and must not build a client, fetch credentials or
 * test the server each time.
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

  /** Returns the client for S3, or for one region of Spaces. */
  LazyClient client(Location location, Supplier<LazyClient> maker) {
    return clients.computeIfAbsent(location.spaces(), any -> maker.get());
  }

  void sawBucket(Location location, Instant now) {
    bucketsSeen.put(location.base(), now);
  }

  /**
   * Whether the bucket existed a moment ago. It is assumed to exist still, because only an empty
   * bucket can be deleted.
   */
  boolean knowsBucket(Location location, Instant now) {
    Instant seen = bucketsSeen.get(location.base());
    return seen != null && Duration.between(seen, now).abs().compareTo(BUCKET_KNOWN) < 0;
  }

  RoleSession.Lease lease() {
    return lease;
  }

  /**
   * Returns credentials from the SDK's chain: properties, environment, web identity, profile,
   * container, machine.
   */
  AwsCredentials ofEnvironment() {
    // Resolve outside the lock, because credentials are renewed before they expire, which may take
    // a while.
    AwsCredentialsProvider asked = chain();
    try {
      return SdkClassLoader.with(asked::resolveCredentials);
    } catch (SdkClientException e) {
      // Discard the chain: it only asks the source that answered first, but other sources may have
      // credentials by now. An unreachable source is not replaced, because another one may have
      // fewer permissions.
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
              // Reload the file when it changes, because another program may renew its content.
              .profileFile(ProfileFileSupplier.defaultSupplier())
              .build();
    }
    return chain;
  }

  /** Discards refused credentials, because new ones may exist. */
  void forgetCredentials() {
    synchronized (this) {
      chain = null;
    }
    // Call this outside the lock: a thread that renews the session holds the session's lock and
    // needs this one to get the chain.
    lease.forget();
  }

  /** Records an event, and returns whether it is new. Used for messages that are logged once. */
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

  /** Returns the region that a server requires in signatures. */
  Optional<Region> region() {
    return region;
  }

  /**
   * Reads the correct region from a response that refuses a request's region.
   *
   * @param before the region of the refused request; another store may have learnt the right one
   *     since
   * @return whether the region has changed, so that the request should be retried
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
