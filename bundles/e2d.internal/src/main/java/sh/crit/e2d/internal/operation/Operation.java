package sh.crit.e2d.internal.operation;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.keyspace.KeyNames;

/**
 * An operator's request, with its argument as command-line text. Code creates an operation from its
 * typed form, an {@link Intent}, for example {@code new Operation.Defrag(true).operation()}, and
 * parses it with {@link #intent}.
 *
 * @param kind the kind of operation
 * @param subject the argument as text, which {@link Kind} describes; empty for none
 * @param confirmation the ID of the plan (the preview of the effects) that the operator has
 *     confirmed; empty to request a plan
 * @param withoutBackup whether to skip the backup before the operation
 */
public record Operation(Kind kind, String subject, String confirmation, boolean withoutBackup) {
  private static final String ALL = "all";
  private static final String FORCE = "force";

  /** Creates an operation that does not skip the backup before it. */
  public static Operation of(Kind kind, String subject, String confirmation) {
    return new Operation(kind, subject, confirmation, false);
  }

  /** Returns a copy with the confirmation of a plan. */
  public Operation confirmed(String planId) {
    return new Operation(kind, subject, planId, withoutBackup);
  }

  /**
   * Parses the subject as the kind requires.
   *
   * @throws E2dException PRECONDITION_FAILED if the subject is invalid for this kind of operation
   */
  public Intent intent() throws E2dException {
    Optional<String> named = Optional.of(subject).filter(text -> !text.isEmpty());
    return switch (kind) {
      case PAUSE -> new Pause();
      case RESUME -> new Resume();
      case LEAVE -> new Leave();
      case REMOVE -> new Remove(subject);
      case MOVE_LEADER -> new MoveLeader(named);
      case RESTART -> new Restart(named);
      case UPGRADE ->
          Upgrade.isVersion(subject)
              ? new Upgrade(Optional.empty(), named)
              : new Upgrade(binary(), Optional.empty());
      case DEFRAG -> new Defrag(all());
      case BOOTSTRAP -> new Bootstrap();
      case RECOVER -> new Recover(subject);
      case RESTORE -> new Restore(subject);
      case TAKEOVER -> new Failover(subject.equals(FORCE));
      case FOLLOW -> new Follow(named);
      case UNDELETE -> Undelete.of(subject);
      case FORGET -> new Forget(named.map(ids -> List.of(ids.split(" ", -1))).orElse(List.of()));
    };
  }

  private Optional<Path> binary() throws E2dException {
    if (subject.isEmpty()) {
      return Optional.empty();
    }
    if (!subject.startsWith("/")) {
      throw refused(
          "'"
              + subject
              + "' is not absolute; specify the full path of the new etcd, or a version like 3.6");
    }
    return Optional.of(Path.of(subject).normalize());
  }

  private boolean all() throws E2dException {
    if (!subject.isEmpty() && !subject.equals(ALL)) {
      throw refused("defrag accepts only 'all'; to defragment one member, run it on that node");
    }
    return subject.equals(ALL);
  }

  private static E2dException refused(String why) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "order", "", why);
  }

  /** The kinds of operations. */
  public enum Kind {
    /** This node only observes until RESUME, even across restarts. */
    PAUSE(false, false),
    /**
     * Undoes PAUSE or LEAVE. If neither applies and this node waits for a RESTORE whose initiating
     * node is unreachable, the node stops waiting, which needs a confirmation.
     */
    RESUME(false, false),
    /** This node leaves its cluster and does not join again until RESUME. */
    LEAVE(true, true),
    /** The member given as the subject is removed from the cluster. */
    REMOVE(true, true),
    /** The member given as the subject becomes the leader; by default, any other healthy voter. */
    MOVE_LEADER(false, false),
    /**
     * Restarts the local etcd with the current configuration, and waits until it serves. The
     * subject must be empty or this node.
     */
    RESTART(false, false),
    /**
     * Like {@link #RESTART}, with another version of etcd. The subject is the absolute path of the
     * binary, a version that comes with e2d, or empty for the configured binary. Changing the minor
     * version needs a confirmation.
     */
    UPGRADE(false, true),
    /**
     * Defragments the local etcd's database, or with the subject {@code all}, every member's
     * database, one at a time.
     */
    DEFRAG(false, true),
    /** A node that waits because its data is lost bootstraps a new, empty cluster. */
    BOOTSTRAP(true, false),
    /** The cluster continues with this node's data only; the subject must be this node. */
    RECOVER(true, true),
    /** The whole running cluster is restored from a backup, whose id is the subject. */
    RESTORE(true, true),
    /**
     * A standby, or a cluster whose writes were blocked for a failover, becomes the primary. With
     * the subject {@code force}, it does not wait for the other cluster or that cluster's backup
     * store.
     */
    TAKEOVER(true, false),
    /**
     * The whole cluster moves its data aside and becomes a standby that replicates the backup store
     * whose URL is the subject. Without a subject, it follows its primary, or the cluster that has
     * taken over from it.
     */
    FOLLOW(true, true),
    /**
     * Restores deleted keys while the cluster serves. The subject holds the command's flags, with
     * percent-encoded values.
     */
    UNDELETE(true, false),
    /**
     * Stops waiting for the unreachable nodes and stopped machines that block a restore. The
     * subject may list the IDs of machines, separated by spaces.
     */
    FORGET(true, false);

    private final boolean confirmed;
    private final boolean backedUp;

    Kind(boolean confirmed, boolean backedUp) {
      this.confirmed = confirmed;
      this.backedUp = backedUp;
    }

    /** Whether the operation is executed only after its plan was confirmed. */
    public boolean needsConfirmation() {
      return confirmed;
    }

    /** Whether the operation needs a confirmation in at least some cases. */
    public boolean mayNeedConfirmation() {
      return confirmed || this == RESUME || this == UPGRADE || this == DEFRAG;
    }

    /** Whether a backup is made before the operation, if backups are configured. */
    public boolean backedUp() {
      return backedUp;
    }
  }

  /** What is requested, with typed arguments. There is one record for each {@link Kind}. */
  public sealed interface Intent {
    /** Returns the operation for this intent, unconfirmed and with its backup not skipped. */
    Operation operation();
  }

  /** The intent of {@link Kind#PAUSE}. */
  public record Pause() implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.PAUSE, "", "");
    }
  }

  /** The intent of {@link Kind#RESUME}. */
  public record Resume() implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.RESUME, "", "");
    }
  }

  /** The intent of {@link Kind#LEAVE}. */
  public record Leave() implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.LEAVE, "", "");
    }
  }

  /** Removes a member from the cluster. */
  public record Remove(String member) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.REMOVE, member, "");
    }
  }

  /** Makes the given member the leader; by default, any other healthy voter. */
  public record MoveLeader(Optional<String> to) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.MOVE_LEADER, to.orElse(""), "");
    }
  }

  /** Restarts the local etcd. If a node is specified, it must be this one. */
  public record Restart(Optional<String> node) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.RESTART, node.orElse(""), "");
    }
  }

  /**
   * Switches to the etcd binary at an absolute path, or to a version that comes with e2d. If both
   * are empty, it switches to the configured binary.
   */
  public record Upgrade(Optional<Path> binary, Optional<String> version) implements Intent {

    /** Whether a word is a version like {@code 3.6} or {@code v3.6.17}, and so not a path. */
    public static boolean isVersion(String word) {
      return word.matches("v?\\d+\\.\\d+(\\.\\d+)?");
    }

    @Override
    public Operation operation() {
      return Operation.of(
          Kind.UPGRADE, binary.map(Path::toString).or(() -> version).orElse(""), "");
    }
  }

  /** Defragments the database of the local etcd, or those of all members. */
  public record Defrag(boolean all) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.DEFRAG, all ? ALL : "", "");
    }
  }

  /** The intent of {@link Kind#BOOTSTRAP}. */
  public record Bootstrap() implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.BOOTSTRAP, "", "");
    }
  }

  /** Continues the cluster with the data of a node, which must be this one. */
  public record Recover(String node) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.RECOVER, node, "");
    }
  }

  /**
   * Stops waiting for the machines with these IDs, or without IDs, for everything that blocks a
   * restore.
   */
  public record Forget(List<String> machines) implements Intent {
    public Forget {
      machines = List.copyOf(machines);
    }

    @Override
    public Operation operation() {
      return Operation.of(Kind.FORGET, String.join(" ", machines), "");
    }
  }

  /** Restores the running cluster from the backup with the given ID. */
  public record Restore(String backup) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.RESTORE, backup, "");
    }
  }

  /** Makes this cluster the primary. With {@code force}, it does not wait for the other cluster. */
  public record Failover(boolean force) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.TAKEOVER, force ? FORCE : "", "");
    }
  }

  /** Makes this cluster a standby of the backup store at the URL; see {@code Kind.FOLLOW}. */
  public record Follow(Optional<String> url) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.FOLLOW, url.orElse(""), "");
    }
  }

  /**
   * Restores deleted keys. The strings are the flag values as the operator typed them, and empty
   * for absent flags.
   *
   * @param file the absolute path of a snapshot file to read the keys from, instead of the
   *     cluster's history
   */
  public record Undelete(
      String key,
      String prefix,
      String namespace,
      String resource,
      boolean all,
      String at,
      boolean overwrite,
      String file)
      implements Intent {
    private static final Pattern WORD =
        Pattern.compile(
            "--(all|overwrite)|--(key|prefix|namespace|resource|at|file)=(.*)", Pattern.DOTALL);

    @Override
    public Operation operation() {
      String subject =
          word("key", key)
              + word("prefix", prefix)
              + word("namespace", namespace)
              + word("resource", resource)
              + (all ? " --all" : "")
              + word("at", at)
              + word("file", file)
              + (overwrite ? " --overwrite" : "");
      return Operation.of(Kind.UNDELETE, subject.stripLeading(), "");
    }

    private static String word(String flag, String value) {
      return value.isEmpty()
          ? ""
          : " --" + flag + "=" + value.replace("%", "%25").replace(" ", "%20");
    }

    private static Undelete of(String subject) throws E2dException {
      Map<String, String> flags = new HashMap<>();
      for (String word : subject.isEmpty() ? new String[0] : subject.split(" ", -1)) {
        Matcher flag = WORD.matcher(word);
        if (!flag.matches()) {
          throw refused("undelete does not accept " + KeyNames.quote(word));
        }
        if (flag.group(1) != null) {
          flags.put(flag.group(1), "");
        } else {
          flags.put(flag.group(2), flag.group(3).replace("%20", " ").replace("%25", "%"));
        }
      }
      return new Undelete(
          flags.getOrDefault("key", ""),
          flags.getOrDefault("prefix", ""),
          flags.getOrDefault("namespace", ""),
          flags.getOrDefault("resource", ""),
          flags.containsKey(ALL),
          flags.getOrDefault("at", ""),
          flags.containsKey("overwrite"),
          flags.getOrDefault("file", ""));
    }
  }
}
