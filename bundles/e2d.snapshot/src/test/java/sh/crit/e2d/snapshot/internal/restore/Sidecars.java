package sh.crit.e2d.snapshot.internal.restore;

import java.nio.charset.StandardCharsets;
import sh.crit.e2d.common.files.Sha256;

/** Sidecars in the formats of earlier and later versions. */
final class Sidecars {
  private Sidecars() {}

  /** Returns the sidecar without the fields of its timeline. */
  static String withoutTimeline(String sidecar) {
    return checked(sidecar.replaceAll("\\s*\"(timeline|beside|follows)\": [^\\n]*", ""));
  }

  /**
   * Returns the sidecar with other fields instead of the version of the encryption.
   *
   * @param fields each ends with a comma
   */
  static String withVersion(String sidecar, String fields) {
    return checked(sidecar.replaceFirst("\"encryptionVersion\": 2,", fields));
  }

  /** Appends the checksum of the text. */
  private static String checked(String sidecar) {
    String text = sidecar.replaceAll(",\\s*\"check\": \"[0-9a-f]*\"\\s*}", "");
    String check = Sha256.of(text.getBytes(StandardCharsets.UTF_8));
    return text + ",\n  \"check\": \"" + check + "\"\n}";
  }
}
