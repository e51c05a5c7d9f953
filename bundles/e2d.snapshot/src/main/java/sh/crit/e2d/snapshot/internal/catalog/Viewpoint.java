package sh.crit.e2d.snapshot.internal.catalog;

/** Tells a listing which backups with the ID of this node's cluster are that cluster's own. */
public record Viewpoint(long divergedFrom) {
  public static final Viewpoint NONE = new Viewpoint(0);
}
