package sh.crit.e2d.launcher.internal.framework;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A plugin that comes with e2d, in {@code plugins/available}. It is described by an index that the
 * build writes, so that a node which does not use the plugin never opens its jar.
 *
 * @param jar the plugin's file
 * @param sha256 the hash of the file as built
 * @param types the entries of its discovery types header
 * @param schemes the entries of its storage schemes header
 */
public record AvailablePlugin(Path jar, String sha256, List<String> types, List<String> schemes) {
  private static final int COLUMNS = 4;

  public AvailablePlugin {
    types = List.copyOf(types);
    schemes = List.copyOf(schemes);
  }

  /**
   * Reads the index, which has one line of tab-separated fields for each plugin.
   *
   * @return an empty list if there is no index
   * @throws IOException if the index cannot be read
   */
  public static List<AvailablePlugin> of(InstallLayout layout) throws IOException {
    Path index = layout.availablePlugins();
    List<AvailablePlugin> all = new ArrayList<>();
    for (String line : Files.exists(index) ? Files.readAllLines(index) : List.<String>of()) {
      String[] parts = line.split("\t", -1);
      if (parts.length != COLUMNS) {
        throw new IOException(index + " is damaged; install e2d again");
      }
      Path jar = layout.home().resolve("plugins").resolve("available").resolve(parts[0]);
      all.add(new AvailablePlugin(jar, parts[1], entries(parts[2]), entries(parts[3])));
    }
    return all;
  }

  /** Splits a comma-separated manifest header into its entries. The header may be null. */
  static List<String> entries(String header) {
    List<String> entries = new ArrayList<>();
    for (String entry : (header == null ? "" : header).split(",", -1)) {
      if (!entry.isBlank()) {
        entries.add(entry.strip());
      }
    }
    return entries;
  }

  /** Returns the plugin's discovery types or storage schemes. */
  List<String> offers(BundleOffers kind) {
    return kind == BundleOffers.DISCOVERY_TYPES ? types : schemes;
  }
}
