package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * A hold: an empty object that asks all users of a store not to delete a backup. All information is
 * in the object's name, because a node cannot read a file that an e2d command has written as root.
 *
 * @param id the ID of a backup, or {@link #ALL}
 * @param holder hexadecimal digits that are unique to the holder
 */
public record HoldMark(String id, Instant until, String holder) {
  public static final String ALL = "all";

  private static final String PREFIX = "hold.";
  private static final Pattern NAME = Pattern.compile("([\\w-]+)\\.(\\d{1,12})\\.([0-9a-f]+)");

  /** Returns the holds in the store, including expired ones. */
  public static List<HoldMark> list(Catalog catalog) throws E2dException {
    String prefix = catalog.names().folder() + PREFIX;
    List<HoldMark> marks = new ArrayList<>();
    for (StoredObject object : catalog.store().list(prefix)) {
      Matcher name = NAME.matcher(object.name().substring(prefix.length()));
      if (name.matches()) {
        Instant until = Instant.ofEpochSecond(Long.parseLong(name.group(2)));
        marks.add(new HoldMark(name.group(1), until, name.group(3)));
      }
    }
    return marks;
  }

  public void write(Catalog catalog) throws E2dException {
    SmallObjects.write(catalog.store(), name(catalog), "", Condition.NONE);
  }

  public void delete(Catalog catalog) throws E2dException {
    catalog.store().delete(name(catalog));
  }

  private String name(Catalog catalog) {
    return catalog.names().folder() + PREFIX + id + "." + until.getEpochSecond() + "." + holder;
  }
}
