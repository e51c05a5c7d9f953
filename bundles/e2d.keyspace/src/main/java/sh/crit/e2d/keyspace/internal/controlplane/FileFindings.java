package sh.crit.e2d.keyspace.internal.controlplane;

import java.util.LinkedHashSet;
import java.util.Set;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Verification;

/**
 * Collects the failures and notes from verifying the saved control plane files. Unprintable
 * characters are replaced, because the names in a message may come from a tampered backup.
 */
final class FileFindings {
  private static final int MAX_LINES = 50;
  private static final int MAX_LENGTH = 600;

  private final Set<String> failures = new LinkedHashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();

  static String printable(String line) {
    String start = line.length() > MAX_LENGTH ? line.substring(0, MAX_LENGTH) + "..." : line;
    return start.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
  }

  void fail(String line) {
    failures.add(printable(line));
  }

  /** Reports that a file was not saved, unless an earlier failure already reports that. */
  void missing(String path) {
    String line = printable(path + " was not saved");
    if (failures.stream().noneMatch(failure -> failure.startsWith(line))) {
      fail(line);
    }
  }

  void note(String line) {
    notes.add(printable(line));
  }

  Verification result() {
    return new Verification(
        failures.stream().limit(MAX_LINES).toList(), notes.stream().limit(MAX_LINES).toList());
  }
}
