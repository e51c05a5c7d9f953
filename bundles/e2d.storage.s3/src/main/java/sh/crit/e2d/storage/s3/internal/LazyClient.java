package sh.crit.e2d.storage.s3.internal;

import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * A client that is created at the first request, because finding the region may ask the machine's
 * metadata service.
 */
final class LazyClient implements AutoCloseable {
  private final Supplier<S3Client> maker;
  private final BiPredicate<S3Client, AwsServiceException> outdated;
  private final ProgressHttpClient http;
  private S3Client client;

  /**
   * Creates it.
   *
   * @param outdated whether an answer shows that a new client would work better
   */
  LazyClient(
      Supplier<S3Client> maker,
      BiPredicate<S3Client, AwsServiceException> outdated,
      ProgressHttpClient http) {
    this.maker = maker;
    this.outdated = outdated;
    this.http = http;
  }

  synchronized S3Client get() {
    if (client == null) {
      client = maker.get();
    }
    return client;
  }

  <T> T call(Function<S3Client, T> request) {
    S3Client used = get();
    try {
      return request.apply(used);
    } catch (AwsServiceException e) {
      if (!outdated.test(used, e)) {
        throw e;
      }
      forget(used);
      return request.apply(get());
    }
  }

  private synchronized void forget(S3Client used) {
    if (client == used) {
      client = null;
    }
  }

  void countRequests(Runnable counter) {
    http.countRequests(counter);
  }

  /** Ends running requests; new ones are still possible. */
  void interrupt() {
    http.abortAll();
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
    }
    http.close();
  }
}
