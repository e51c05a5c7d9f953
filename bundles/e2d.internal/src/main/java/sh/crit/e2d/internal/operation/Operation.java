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
 * An operator's request, in the words of a command line. Code creates one from an {@link Intent},
 * for example {@code new Operation.Defrag(true).operation()}, and reads it with {@link #intent}.
 *
 * @param kind the kind of operation
 * @param subject the argument as text, which {@link Kind} describes; empty for none
 * @param confirmation the id of the plan that the operator has confirmed; empty to get a plan
 * @param withoutBackup whether to skip the backup before the operation
 */
public record Operation(Kind kind, String subject, String confirmation, boolean withoutBackup) {
  private static final String ALL = "all";
  private static final String FORCE = "force";

  /** An operation with a backup before it, if backups are configured. */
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
    /** This node only observes until RESUME, also after restarts. */
    PAUSE(false, false),
    /**
     * Ends PAUSE and LEAVE. Otherwise, if this node waits for a RESTORE whose initiating node is
     * unreachable, it ends the wait; that needs a confirmation.
     */
    RESUME(false, false),
    /** This node leaves its cluster and does not join again until RESUME. */
    LEAVE(true, true),
    /** The subject is removed from the cluster. */
    REMOVE(true, true),
    /** The subject becomes the leader; without a subject, any other healthy voter. */
    MOVE_LEADER(false, false),
    /**
     * Restarts the local etcd with the current configuration, and waits until it serves; the
     * subject may be this node.
     */
    RESTART(false, false),
    /**
     * Like {@link #RESTART}, with another version of etcd: the subject is the absolute path of the
     * binary, or empty for the configured one. Another minor version needs a confirmation.
     */
    UPGRADE(false, true),
    /**
     * Releases free space in the local etcd's database; with the subject {@code all}, in all etcds,
     * one after the other.
     */
    DEFRAG(false, true),
    /** A node that waits because its data is lost bootstraps a new, empty cluster. */
    BOOTSTRAP(true, false),
    /** The cluster continues with this node's data only; the subject must be this node. */
    RECOVER(true, true),
    /** The whole running cluster is restored from a backup, whose id is the subject. */
    RESTORE(true, true),
    /**
     * A standby, or a cluster that was fenced for a failover, becomes the primary. With the subject
     * {@code force} it does not wait for the other cluster or its store.
     */
    TAKEOVER(true, false),
    /**
     * The whole cluster moves its data aside and becomes a standby of the store whose URL is the
     * subject. Without a subject, it follows its successor or its primary.
     */
    FOLLOW(true, true),
    /**
     * Restores deleted keys while the cluster serves. The subject has the flags of the command,
     * with percent escapes in their values.
     */
    UNDELETE(true, false),
    /**
     * Gives up the unreachable nodes and stopped machines that hold up a restore. The subject may
     * list the IDs of machines, separated by spaces.
     */
    FORGET(true, false);

    private final boolean confirmed;
    private final boolean backedUp;

    Kind(boolean confirmed, boolean backedUp) {
      this.confirmed = confirmed;
      this.backedUp = backedUp;
    }

    /** Whether it is only executed after its plan was confirmed. */
    public boolean needsConfirmation() {
      return confirmed;
    }

    /** Whether it may need a confirmation. */
    public boolean mayNeedConfirmation() {
      return confirmed || this == RESUME || this == UPGRADE || this == DEFRAG;
    }

    /** Whether a backup is made before it, if backups are configured. */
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

  /** Makes a member the leader; without one, any other healthy voter. */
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
   * Changes to the etcd at an absolute path, or to a version that comes with e2d. Without either,
   * it changes to the configured etcd.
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

  /** Gives up the machines with these IDs, or without IDs everything that holds up a restore. */
  public record Forget(List<String> machines) implements Intent {
    public Forget {
      machines = List.copyOf(machines);
    }

    @Override
    public Operation operation() {
      return Operation.of(Kind.FORGET, String.join(" ", machines), "");
    }
  }

  /** Restores the running cluster from the backup with an ID. */
  public record Restore(String backup) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.RESTORE, backup, "");
    }
  }

  /** Makes this cluster the primary; with force, without waiting for the other one. */
  public record Failover(boolean force) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.TAKEOVER, force ? FORCE : "", "");
    }
  }

  /** Makes this cluster a standby of a store; without a URL, of its successor or primary. */
  public record Follow(Optional<String> url) implements Intent {
    @Override
    public Operation operation() {
      return Operation.of(Kind.FOLLOW, url.orElse(""), "");
    }
  }

  /**
   * Restores deleted keys. The texts are as the operator has typed them, and empty if they were not
   * given.
   *
   * @param file the absolute path of a snapshot file to read the keys from, instead of the history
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
