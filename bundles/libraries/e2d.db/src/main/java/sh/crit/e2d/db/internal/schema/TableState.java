package sh.crit.e2d.db.internal.schema;

import java.util.List;
import java.util.Set;
import sh.crit.e2d.db.internal.model.IndexModel;

/**
 * The part of a table's description (its schema in etcd) that every operation needs.
 *
 * @param revision the revision at which the description was last changed; every read and write
 *     checks that it is still current
 * @param building indexes that are not complete yet: they are updated, but not read
 * @param secrets the IDs of the encryption secrets in use; empty without encryption. During a
 *     rotation there are two, and indexes have entries for both
 * @param others the fields and indexes that applications with a newer model have added
 */
public record TableState(long revision, Set<String> building, List<String> secrets, Others others) {

  /**
   * The fields and indexes of a table that this application's model lacks. Its writes still
   * preserve these fields and update these indexes.
   *
   * @param fields the paths of the fields
   */
  public record Others(Set<String> fields, List<IndexModel> indexes) {
    public static final Others NONE = new Others(Set.of(), List.of());

    public Others {
      fields = Set.copyOf(fields);
      indexes = List.copyOf(indexes);
    }
  }

  public TableState {
    building = Set.copyOf(building);
    secrets = List.copyOf(secrets);
  }

  public TableState withBuilding(Set<String> incomplete) {
    return new TableState(revision, incomplete, secrets, others);
  }

  /** Whether two states have the same revision but differ, which only a restore can cause. */
  public boolean contradicts(TableState other) {
    return revision == other.revision && !equals(other) && !content().equals(other.content());
  }

  private List<Object> content() {
    return List.of(
        building, secrets, others.fields, others.indexes.stream().map(IndexModel::name).toList());
  }

  /**
   * Returns the incomplete indexes that the model lacks. They are built by the applications that
   * declare them.
   */
  public List<IndexModel> leftToOthers() {
    return others.indexes().stream().filter(index -> building.contains(index.name())).toList();
  }

  /** Returns the ID of the secret for reading indexes: the secret whose entries are complete. */
  public String reading() {
    return secrets.isEmpty() ? "" : secrets.get(0);
  }

  /** Returns the ID of the secret for writing rows. */
  public String writing() {
    return secrets.isEmpty() ? "" : secrets.get(secrets.size() - 1);
  }
}
