package sh.crit.e2d.storage.s3.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoredObject;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.TransitionStorageClass;

/** Tests how a server differs from Amazon S3, and checks the bucket's lifecycle rules. */
record S3Diagnostics(S3Bucket bucket) implements StoreDiagnostics {
  private static final String WRONG_TAG = S3Bucket.entityTag("0".repeat(32));
  private static final String REMEDY = "exclude the backups from that rule";

  @Override
  public List<String> listInPages(String prefix, int pageSize) throws E2dException {
    return new S3Listing(bucket, prefix, pageSize)
        .objects().stream().map(StoredObject::name).toList();
  }

  @Override
  public List<String> tryFalseConditions(String name) throws E2dException {
    List<String> ignored = new ArrayList<>();
    if (!putIsRejected(name, PutObjectRequest.builder().ifNoneMatch("*"))) {
      ignored.add("If-None-Match");
    }
    if (!putIsRejected(name, PutObjectRequest.builder().ifMatch(WRONG_TAG))) {
      ignored.add("If-Match");
    }
    return ignored;
  }

  private boolean putIsRejected(String name, PutObjectRequest.Builder condition)
      throws E2dException {
    String key = bucket.location().key(name);
    PartBuffer empty = new PartBuffer();
    PutObjectRequest request =
        condition.bucket(bucket.name()).key(key).contentMD5(empty.md5()).build();
    try {
      bucket.create(key, s3 -> s3.putObject(request, empty.body()));
      return false;
    } catch (E2dException e) {
      if (e.code() != ErrorCode.PRECONDITION_FAILED && !Conditions.isUnknown(e)) {
        throw e;
      }
      return e.code() == ErrorCode.PRECONDITION_FAILED;
    }
  }

  @Override
  public List<Warning> lifecycleWarnings() throws E2dException {
    List<Warning> warnings = new ArrayList<>();
    for (LifecycleRule rule : new S3Versions(bucket).rules()) {
      String name = rule.id() == null ? "a rule " : "the rule '" + rule.id() + "' ";
      harms(rule).forEach(harm -> warnings.add(new Warning(name + harm, REMEDY)));
    }
    return warnings;
  }

  private static List<String> harms(LifecycleRule rule) {
    List<String> harms = new ArrayList<>();
    if (rule.transitions().stream().anyMatch(to -> isArchive(to.storageClass()))) {
      harms.add("moves backups to Glacier, where a restore cannot read them");
    }
    if (rule.noncurrentVersionTransitions().stream().anyMatch(to -> isArchive(to.storageClass()))) {
      harms.add("moves old versions to Glacier, where a rescue cannot read them");
    }
    if (Optional.ofNullable(rule.expiration())
        .filter(at -> at.date() != null || Objects.requireNonNullElse(at.days(), 0) > 0)
        .isPresent()) {
      harms.add("deletes backups by age, even the newest one");
    }
    return harms;
  }

  /**
   * Whether a storage class is an archive. Glacier Instant Retrieval is not, because it can be read
   * like any other class.
   */
  private static boolean isArchive(TransitionStorageClass storageClass) {
    return storageClass == TransitionStorageClass.GLACIER
        || storageClass == TransitionStorageClass.DEEP_ARCHIVE;
  }
}
