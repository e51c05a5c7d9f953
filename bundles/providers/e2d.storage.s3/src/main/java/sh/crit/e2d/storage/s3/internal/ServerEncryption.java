package sh.crit.e2d.storage.s3.internal;

import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Asks the server to encrypt each new object. Only requests that start a new object get the
 * encryption headers, because Amazon rejects them in all others.
 *
 * @param kind the value of {@code x-amz-server-side-encryption}
 */
record ServerEncryption(String kind, Optional<String> kmsKeyId) implements ExecutionInterceptor {
  /** Creates the settings. A KMS key without a kind of encryption implies {@code aws:kms}. */
  static Optional<ServerEncryption> of(Optional<String> kind, Optional<String> kmsKeyId) {
    return kind.or(() -> kmsKeyId.map(any -> "aws:kms"))
        .map(name -> new ServerEncryption(name, kmsKeyId));
  }

  Map<String, String> headers() {
    String header = "x-amz-server-side-encryption";
    return kmsKeyId
        .map(key -> Map.of(header, kind, header + "-aws-kms-key-id", key))
        .orElse(Map.of(header, kind));
  }

  @Override
  public SdkRequest modifyRequest(Context.ModifyRequest context, ExecutionAttributes unused) {
    String key = kmsKeyId.orElse(null);
    if (context.request() instanceof PutObjectRequest put) {
      return put.copy(r -> r.serverSideEncryption(kind).ssekmsKeyId(key));
    }
    if (context.request() instanceof CreateMultipartUploadRequest begin) {
      return begin.copy(r -> r.serverSideEncryption(kind).ssekmsKeyId(key));
    }
    if (context.request() instanceof CopyObjectRequest copy) {
      return copy.copy(r -> r.serverSideEncryption(kind).ssekmsKeyId(key));
    }
    return context.request();
  }
}
