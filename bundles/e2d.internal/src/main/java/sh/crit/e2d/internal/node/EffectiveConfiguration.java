package sh.crit.e2d.internal.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of a running node, for use on another machine. An OSGi service that may be
 * called from any thread.
 */
public interface EffectiveConfiguration {
  /** The folder for the files that exported YAML refers to, relative to the YAML file. */
  String FOLDER = "pki";

  /**
   * The prefix of the warning about settings that are in force but not in the configuration file.
   */
  String UNSAVED = "changed in Config Admin, but not in the file: ";

  /**
   * A configuration with its files.
   *
   * @param document YAML with all settings from the configuration file and the environment,
   *     including secrets
   * @param files the certificates and private keys on this machine, by their names in {@link
   *     #FOLDER}
   */
  record Export(String document, Map<String, Path> files) {
    public Export {
      files = Map.copyOf(files);
    }

    /** Omits the document, which contains secrets. */
    @Override
    public String toString() {
      return files.toString();
    }
  }

  /** The configuration that was last applied; empty if none was valid so far. */
  Optional<Export> export();

  /**
   * A configuration, divided into what outsiders may see and the rest.
   *
   * @param withheld the values that are not shown in full, by configuration key
   */
  record Disclosure(List<Shown> settings, Map<String, String> withheld) {
    public Disclosure {
      settings = List.copyOf(settings);
      withheld = Map.copyOf(withheld);
    }

    /** A configuration key, the visible part of its value, and where it was set. */
    public record Shown(String key, String value, String origin) {}

    /** Omits what is withheld. */
    @Override
    public String toString() {
      return settings.toString();
    }
  }

  /**
   * The configuration in force; empty if there is none, or if the implementation does not report
   * it.
   */
  Optional<Disclosure> disclose();

  /**
   * Returns the content of the configuration file with which the node runs, or an empty array if
   * there is no file. Returns an empty Optional while a restart would apply different settings.
   * Never blocks.
   */
  Optional<byte[]> fileInForce();
}
