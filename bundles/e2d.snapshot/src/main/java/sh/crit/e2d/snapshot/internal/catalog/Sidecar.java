package sh.crit.e2d.snapshot.internal.catalog;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.ownership.history.DivergedSource;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.pipeline.DbDigest;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.pipeline.Report;
import sh.crit.e2d.snapshot.internal.pipeline.Stored;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/** Writes and reads sidecars. A sidecar is an {@link Entry} stored as JSON next to its backup. */
record Sidecar(Store store, BackupObjectNames names) {
  private static final int SCHEMA = 1;
  private static final int ATTEMPTS = 3;
  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern CHECKED =
      Pattern.compile("(.*),\\s*\"check\": \"([0-9a-f]{64})\"\\s*}\\s*", Pattern.DOTALL);

  /** The fields of the JSON. Times are ISO 8601 in UTC, ids and hashes hexadecimal. */
  private record Document(
      int schema,
      String id,
      String object,
      String time,
      String clusterId,
      long revision,
      long term,
      long index,
      String etcdVersion,
      String node,
      Long authVersion,
      Long timeline,
      boolean beside,
      DivergedSource source,
      String follows,
      boolean ordered,
      long databaseSize,
      String databaseSha256,
      boolean databaseHashed,
      long storedSize,
      String storedSha256,
      String compression,
      String encryption,
      Integer encryptionVersion,
      String keyId,
      Proof proof,
      String verified,
      String problem,
      TestRestore drilled,
      FailedTestRestore drillFailed,
      Compared comparison,
      LastGood damagedAfter) {}

  private record LastGood(long revision, String time) {}

  private record Compared(String member, List<String> agreed, String suspect) {}

  private record Proof(long revision, long compactRevision, String hash, long keys) {}

  private record TestRestore(
      String time, long revision, long keys, String hash, boolean compared, long millis) {}

  /**
   * A failed restore test. It is stored in a separate JSON field, because every stored {@link
   * TestRestore} means that the test passed.
   */
  private record FailedTestRestore(String time, String problem) {}

  /** The version of the schema, which is read first. */
  private record Version(int schema) {}

  /**
   * Writes a sidecar and verifies it by reading it back, because a backup cannot be found without
   * its sidecar.
   */
  void write(Entry entry, Condition condition) throws E2dException {
    String name = names.sidecar(entry.id());
    String text = checked(document(entry));
    Condition still = condition;
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      StoredObject written = SmallObjects.write(store, name, text, still);
      if (SmallObjects.read(store, name).equals(text)) {
        return;
      }
      still = Condition.unchanged(written);
    }
    throw damaged(store.url(name), "the store returned different data than was written", null);
  }

  Entry read(String id) throws E2dException {
    String name = names.sidecar(id);
    return Failures.rereadIfDamaged(
        () -> parse(SmallObjects.read(store, name), id, store.url(name)));
  }

  private static E2dException damaged(String url, String what, Throwable cause) {
    return new E2dException(
        ErrorCode.SNAPSHOT_DAMAGED, SmallObjects.OPERATION, url, url + ": " + what, cause);
  }

  /** Appends the SHA-256 of all fields as the last field. */
  static String checked(String json) {
    String proven = json.substring(0, json.lastIndexOf('}')).stripTrailing();
    return proven + ",\n  \"check\": \"" + sha256(proven) + "\"\n}";
  }

  /** Whether the JSON matches the SHA-256 in its last field. */
  static boolean isWhole(String json) {
    Matcher found = CHECKED.matcher(json);
    return found.matches() && sha256(found.group(1)).equals(found.group(2));
  }

  private static String sha256(String text) {
    return Sha256.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private String document(Entry entry) {
    Origin from = entry.origin();
    Report report = entry.report();
    Optional<Entry.RestoreTest> tested = entry.testRestored();
    return Gsons.PRETTY.toJson(
        new Document(
            SCHEMA,
            entry.id(),
            entry.object(),
            entry.time().toString(),
            from.clusterId() == 0 ? "" : HexId.format(from.clusterId()),
            from.revision(),
            from.term(),
            from.index(),
            from.etcdVersion(),
            from.node(),
            from.authVersion() == 0 ? null : from.authVersion(),
            from.timeline().number(),
            from.timeline().diverged(),
            from.source().equals(DivergedSource.UNKNOWN) ? null : from.source(),
            from.timeline().follows() == 0 ? null : HexId.format(from.timeline().follows()),
            false,
            report.database().bytes(),
            report.database().sha256(),
            report.database().proven(),
            report.stored().bytes(),
            report.stored().sha256(),
            word(report.compression()),
            report.seal().map(Sidecar::word).orElse("none"),
            report.sealVersion() == 0 ? null : report.sealVersion(),
            report.keyId().orElse(""),
            entry.proof().map(Sidecar::proof).orElse(null),
            entry.verified().map(Instant::toString).orElse(""),
            entry.problem(),
            tested.filter(Entry.RestoreTest::passed).map(Sidecar::testRestore).orElse(null),
            tested.filter(test -> !test.passed()).map(Sidecar::failed).orElse(null),
            entry.agreement().equals(Entry.Agreement.NONE) ? null : agreement(entry.agreement()),
            lastGood(entry).orElse(null)));
  }

  private static Optional<LastGood> lastGood(Entry entry) {
    return entry.damagedAfter().map(end -> new LastGood(end.revision(), end.time().toString()));
  }

  /**
   * Parses a sidecar. Gson reports invalid content with several unchecked exceptions.
   *
   * @param id the ID of the backup that the sidecar should describe
   * @param url the sidecar's URL, for messages
   */
  private Entry parse(String json, String id, String url) throws E2dException {
    try {
      Version version = Gsons.PRETTY.fromJson(json, Version.class);
      if (version == null || version.schema() != SCHEMA) {
        throw new E2dException(
            ErrorCode.SNAPSHOT_UNSUPPORTED,
            "snapshot.catalog",
            url,
            "%s: has version %s, but this e2d reads %s; only the name of its backup is known"
                .formatted(url, version == null ? 0 : version.schema(), SCHEMA));
      }
      Entry entry = entry(Gsons.PRETTY.fromJson(json, Document.class));
      if (!isWhole(json)
          || !entry.id().equals(id)
          || !names.idOfObject(entry.object()).equals(Optional.of(id))
          || !SHA256.matcher(entry.stored().sha256()).matches()) {
        throw new IllegalArgumentException("was altered");
      }
      return entry;
    } catch (RuntimeException e) {
      throw damaged(url, "has invalid content; only the name of its backup is known", e);
    }
  }

  private static Entry entry(Document from) {
    Report report =
        new Report(
            from.databaseSize() == 0
                ? DbDigest.UNKNOWN
                : new DbDigest(from.databaseSize(), from.databaseSha256(), from.databaseHashed()),
            new Stored(from.storedSize(), from.storedSha256()),
            Compression.valueOf(from.compression().toUpperCase(Locale.ROOT)),
            Optional.of(from.encryption().toUpperCase(Locale.ROOT))
                .filter(word -> !word.equals("NONE"))
                .map(SealFormat::valueOf),
            from.encryptionVersion() == null ? 0 : from.encryptionVersion(),
            Optional.of(from.keyId()).filter(key -> !key.isEmpty()));
    return new Entry(
        from.id(),
        from.object(),
        Instant.parse(from.time()),
        new Origin(
            from.clusterId().isEmpty() ? 0 : HexId.parse(from.clusterId()),
            from.revision(),
            from.term(),
            from.index(),
            from.etcdVersion(),
            from.node(),
            timeline(from),
            Objects.requireNonNullElse(from.authVersion(), 0L),
            Objects.requireNonNullElse(from.source(), DivergedSource.UNKNOWN)),
        report,
        Optional.ofNullable(from.proof()).map(Sidecar::proof),
        Optional.of(from.verified()).filter(time -> !time.isEmpty()).map(Instant::parse),
        from.problem(),
        Optional.ofNullable(from.drilled())
            .map(Sidecar::testRestore)
            .or(() -> Optional.ofNullable(from.drillFailed()).map(Sidecar::failed)),
        from.comparison() == null ? Entry.Agreement.NONE : agreement(from.comparison()),
        Optional.ofNullable(from.damagedAfter())
            .map(end -> new Entry.LastGood(end.revision(), Instant.parse(end.time()))));
  }

  private static Compared agreement(Entry.Agreement from) {
    return new Compared(
        HexId.format(from.member()),
        from.agreed().stream().map(HexId::format).sorted().toList(),
        from.suspect().isEmpty() ? null : from.suspect());
  }

  private static Entry.Agreement agreement(Compared from) {
    return new Entry.Agreement(
        HexId.parse(from.member()),
        from.agreed().stream().map(HexId::parse).collect(Collectors.toUnmodifiableSet()),
        Objects.requireNonNullElse(from.suspect(), ""));
  }

  /**
   * Returns the stored timeline, or a placeholder for an old sidecar that has none. In old
   * sidecars, {@code ordered} marks the first backup after a cluster returned to older data.
   */
  private static Timeline timeline(Document from) {
    if (from.timeline() == null) {
      return from.ordered() ? Timeline.UNNUMBERED_AGAIN : Timeline.UNNUMBERED;
    }
    return new Timeline(
        from.timeline(), from.beside(), from.follows() == null ? 0 : HexId.parse(from.follows()));
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static Proof proof(EtcdContent.Proof from) {
    return new Proof(
        from.revision(), from.compactRevision(), HexId.format(from.hash()), from.keys());
  }

  private static EtcdContent.Proof proof(Proof from) {
    return new EtcdContent.Proof(
        from.revision(), from.compactRevision(), HexId.parse(from.hash()), from.keys());
  }

  private static TestRestore testRestore(Entry.RestoreTest from) {
    return new TestRestore(
        from.time().toString(),
        from.revision(),
        from.keys(),
        HexId.format(from.hash()),
        from.compared(),
        from.millis());
  }

  private static Entry.RestoreTest testRestore(TestRestore from) {
    return new Entry.RestoreTest(
        Instant.parse(from.time()),
        from.revision(),
        from.keys(),
        HexId.parse(from.hash()),
        from.compared(),
        from.millis(),
        "");
  }

  private static FailedTestRestore failed(Entry.RestoreTest from) {
    return new FailedTestRestore(from.time().toString(), from.failure());
  }

  private static Entry.RestoreTest failed(FailedTestRestore from) {
    return Entry.RestoreTest.failed(
        Instant.parse(from.time()), Objects.requireNonNull(from.problem()));
  }
}
