package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;

/** The keys of backups whose defaults and limits depend on each other. */
class BackupKeysTest {
  private static String file(String keys) {
    return """
    apiVersion: e2d.crit.sh/v1beta1
    tls: {caCert: /etc/hostname, caKey: /etc/hostname}
    snapshot: {file: /b/k, %s}
    """
        .formatted(keys);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "interval: auto | [true, 300000, 10000, 604800000, none]",
        "interval: Auto, deltaInterval: 2s, keep: {changes: 1d} | [true, 300000, 2000, 86400000, none]",
        "interval: automatic, deltaInterval: 10m, keep: {changes: off} | [true, 1200000, 600000, 0, none]",
        "deltaInterval: 2s | [false, 300000, 2000, 0, none]",
        "compression: none | [false, 300000, 10000, 0, none]",
        "deltaInterval: 0 | [false, 300000, 0, 0, none]",
        "interval: 0 | [false, 0, 0, 0, none]",
        "interval: 11s | [false, 11000, 10000, 0, none]",
        "interval: 10s | [false, 10000, 5000, 0, none]",
        "interval: 100ms | [false, 100, 50, 0, none]",
        "encryption: true, compressEncrypted: true | [false, 300000, 10000, 0, zstd]",
        "encryption: true, compressEncrypted: true, compression: gzip | [false, 300000, 10000, 0, gzip]"
      })
  void valuesReachConfigAdmin(String keys, String expected) {
    Map<String, Object> properties =
        ConfigAdminProperties.of(Loading.valid(file(keys))).get("sh.crit.e2d.snapshot");
    assertEquals(
        expected,
        Stream.of(
                "intervalAuto",
                "intervalMillis",
                "deltaIntervalMillis",
                "keepChangesMillis",
                "compression")
            .map(properties::get)
            .toList()
            .toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "interval: auot | auot is not an interval; did you mean auto?",
        "interval: daily | daily is not an interval; write auto, or a duration",
        "interval: auto, deltaInterval: 0 | 0 disables incremental backups, but snapshot.interval auto relies",
        "interval: auto, deltaInterval: 2h | 2h is too long for snapshot.interval auto",
        "interval: auto, deltaInterval: auto | auto is not a duration",
        "interval: auto, keep: {changes: 7} | 7 has no unit",
        "encryption: true, compressEncrypted: true, format: e2d | true is not supported by criticalstack/e2d"
      })
  void mistakeIsNamedOnce(String keys, String expected) {
    List<String> problems = Loading.problems(file(keys), Map.of());
    assertTrue(problems.size() == 1 && problems.get(0).contains(expected), problems.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "deltaInterval: 0, keep: {changes: 7d} | incremental backups are disabled",
        "compressEncrypted: true | has no effect without snapshot.encryption",
        "encryption: true, compressEncrypted: true, compression: none | has no effect with snapshot.compression none",
        "interval: auto, format: e2d | up to a day old"
      })
  void doubtfulCombinationCausesAWarning(String keys, String expected) {
    String warnings = Loading.lines(Loading.loaded(file(keys), Map.of()).warnings()).toString();
    assertTrue(warnings.contains(expected), warnings);
  }

  @Test
  void variableIsShownAsAuto() {
    List<Setting> shown = Setting.of(Loading.loaded("", Map.of("E2D_SNAPSHOT_INTERVAL", "AUTO")));
    assertTrue(
        shown.contains(
            new Setting("snapshot.interval", "auto", "environment E2D_SNAPSHOT_INTERVAL")));
    assertTrue(shown.contains(new Setting("snapshot.keep.changes", "168h", "default")));
  }
}
