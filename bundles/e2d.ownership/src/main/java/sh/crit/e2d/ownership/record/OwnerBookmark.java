package sh.crit.e2d.ownership.record;

import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Role;
import sh.crit.e2d.spi.storage.ObjectLink;

/**
 * A local copy of the record of which cluster owns the backup store, as a node last read it. The
 * launcher can compare it with the current record without an encryption key or a storage plugin.
 *
 * @param cluster the owner's cluster ID
 * @param content the record's bytes in the store, {@linkplain #encode encoded}
 * @param shared whether another member has written to this store
 */
public record OwnerBookmark(String cluster, ObjectLink link, String content, boolean shared) {

  /**
   * Whether a node of the owning cluster may save this record as a bookmark. The bookmark detects a
   * new owner, because any cluster that wants the store has to change the record.
   */
  public static boolean fits(OwnerRecord record, Participant me) {
    return me.role() == Role.SERVING
        && me.knowsMachines()
        && new OwnerRule(record, me).hasOwnersData()
        && !record.exchange().isOpen()
        && !record.quorum().isOpen();
  }

  /**
   * Whether another member has written the record. Each writer adds only its own boot ID, so
   * another node's boot ID proves this.
   */
  public static boolean isShared(OwnerRecord record, Participant me) {
    return record.boots().keySet().stream().anyMatch(at -> !at.equals(me.place().address()));
  }

  public static String encode(byte[] stored) {
    return Base64.getEncoder().encodeToString(stored);
  }

  /** Serializes the bookmark for its file. The result must be kept secret. */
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

  /** Parses the content of a bookmark file; empty if it is damaged. */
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
