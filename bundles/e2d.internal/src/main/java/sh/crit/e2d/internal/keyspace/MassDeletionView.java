package sh.crit.e2d.internal.keyspace;

/**
 * Many keys that were deleted together. Only {@code name}, {@code summary} and {@code command} can
 * contain names of keys.
 *
 * @param scope what the keys have in common: one of the constants, which are also the flags of
 *     {@code e2d undelete}
 * @param name the namespace, resource or prefix, as typed in a command; empty for {@link #ALL}
 * @param keys the number of deleted keys, excluding keys with a lease
 * @param from a time shortly before the deletion began, ISO-8601 in UTC
 * @param to when the deletion of the last key was observed
 * @param revisionBefore the last revision before the deletion, from which the keys can be restored
 * @param lastRevision the revision that deleted the last key
 * @param ended false while more keys may follow
 * @param summary a description in one sentence
 * @param command the shell command that restores the keys; empty if the cluster has been restored
 *     since
 */
public record MassDeletionView(
    String scope,
    String name,
    long keys,
    String from,
    String to,
    long revisionBefore,
    long lastRevision,
    boolean ended,
    String summary,
    String command) {
  public static final String NAMESPACE = "namespace";
  public static final String RESOURCE = "resource";
  public static final String PREFIX = "prefix";
  public static final String ALL = "all";
}
