package sh.crit.e2d.storage.s3.internal;

import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Holds the S3 client that all stores with the same settings share. The client is created at the
 * first request, because finding the region may query the machine's metadata service. It need not
 * be closed.
 */
final class LazyClient {
  private final Supplier<Made> maker;
  private final BiPredicate<S3Client, AwsServiceException> outdated;
  private Made client;

  /**
   * A client that has been built.
   *
   * @param provisional true if the region could not be determined. After a failure, such a client
   *     is rebuilt, which looks up the region again
   */
  record Made(S3Client s3, boolean provisional) {}

  /**
   * Creates the holder without building a client.
   *
   * @param outdated tests whether an error response means that the client should be rebuilt
   */
  LazyClient(Supplier<Made> maker, BiPredicate<S3Client, AwsServiceException> outdated) {
    this.maker = maker;
    this.outdated = outdated;
  }

  private synchronized Made get() {
    if (client == null) {
      client = maker.get();
    }
    return client;
  }

  <T> T call(Function<S3Client, T> request) {
    Made used = get();
    try {
      return request.apply(used.s3());
    } catch (SdkException e) {
      if (e instanceof AwsServiceException answer && outdated.test(used.s3(), answer)) {
        forget(used);
        return request.apply(get().s3());
      }
      if (used.provisional() && !S3Errors.isAboutObject(e)) {
        forget(used);
      }
      throw e;
    }
  }

  private synchronized void forget(Made used) {
    if (used.equals(client)) {
      client = null;
    }
  }
}
