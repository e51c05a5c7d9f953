package sh.crit.e2d.itests.chaos.cluster;

import java.nio.file.Path;
import java.util.UUID;
import sh.crit.e2d.itests.harness.Trees;

/** A secret file that is the same on all machines, like the key of a control plane. */
public record ChangingSecret(Path path) {
  /** Every version begins with this text. */
  public static final String MARKER = "plaintext-of-the-saved-file";

  /** Replaces the file with a new version of the same size. */
  public void change() {
    Trees.replace(path, MARKER + " " + UUID.randomUUID());
  }

  public String content() {
    return Trees.read(path);
  }
}
