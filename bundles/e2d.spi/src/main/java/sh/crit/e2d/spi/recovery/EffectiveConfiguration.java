package sh.crit.e2d.spi.recovery;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The configuration of a running node, for use on another machine. An OSGi service; any thread. */
public interface EffectiveConfiguration {
  /** The folder of the files that a document names, relative to the document. */
  String FOLDER = "pki";

  /**
   * A configuration with its files.
   *
   * @param document YAML with all that the file and the environment set, secrets included
   * @param files the certificates and keys on this machine, by their names in {@link #FOLDER}
   */
  record Export(String document, Map<String, Path> files) {
    public Export {
      files = Map.copyOf(files);
    }

    /** Omits the document. */
    @Override
    public String toString() {
      return files.toString();
    }
  }

  /** The configuration that was last applied; empty if none was valid so far. */
  Optional<Export> export();
}
