package sh.crit.e2d.internal.keyspace;

/**
 * Many keys that were deleted together. Only {@code name}, {@code summary} and {@code command} can
 * hold names of keys.
 *
 * @param scope what the keys have in common: one of the constants, which are also the flags of
 *     {@code e2d undelete}
 * @param name the namespace, resource or prefix as it is typed; empty for {@link #ALL}
 * @param keys how many were deleted, without those that had a lease
 * @param from a time shortly before the deletion began, ISO-8601 in UTC
 * @param to when its last key was seen to be gone
 * @param revisionBefore the last revision before it began, from which the keys can be restored
 * @param lastRevision the revision that deleted its last key
 * @param ended false while more keys may follow
 * @param summary one sentence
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
