package sh.crit.e2d.internal.owner;

import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.owner.Claimant.Role;
import sh.crit.e2d.spi.storage.ObjectLink;

/**
 * The record of the backup store's owner as a node last read it. The launcher can compare it with
 * the current one without an encryption key or a storage plugin.
 *
 * @param cluster the owner's ID
 * @param content the stored bytes, {@linkplain #encode encoded}
 * @param shared whether another member has written to this store
 */
public record OwnerBookmark(String cluster, ObjectLink link, String content, boolean shared) {

  /**
   * Whether a node that owns the store may bookmark this record. The bookmark detects a new owner,
   * because any cluster that wants the store has to change the record.
   */
  public static boolean fits(OwnerRecord record, Claimant me) {
    return me.role() == Role.SERVING
        && me.knowsMachines()
        && new OwnerRule(record, me).hasOwnersData()
        && !record.exchange().isOpen()
        && !record.quorum().isOpen();
  }

  /**
   * Whether another member has written the record. This shows in the boot IDs, because each node
   * adds only its own.
   */
  public static boolean isShared(OwnerRecord record, Claimant me) {
    return record.boots().keySet().stream().anyMatch(at -> !at.equals(me.place().address()));
  }

  public static String encode(byte[] stored) {
    return Base64.getEncoder().encodeToString(stored);
  }

  /** Returns the content of the file, which is a secret. */
  public String text() {
    return String.join(
        "\n",
        cluster,
        link.uri().toString(),
        link.caCert().map(Path::toString).orElse(""),
        content,
        Boolean.toString(shared),
        "");
  }

  /** Parses the content of the file; empty if it is damaged. */
  public static Optional<OwnerBookmark> parse(String text) {
    List<String> lines = text.lines().toList();
    try {
      ObjectLink link =
          new ObjectLink(
              URI.create(lines.get(1)),
              Optional.of(lines.get(2)).filter(file -> !file.isEmpty()).map(Path::of));
      return Optional.of(
          new OwnerBookmark(lines.get(0), link, lines.get(3), Boolean.parseBoolean(lines.get(4))));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }
}
