package sh.crit.e2d.commands;

import java.util.List;
import java.util.Optional;

/** The flags of all commands. The command line passes them to the node in this order. */
public enum Flag {
  OUTPUT("-o", "--output", "text|json", "output format; json has stable field names"),
  LIMIT("-n", "--limit", "N", "maximum number of decisions or rows"),
  /** Required in the shell of a node, where a slip must not stop a member. */
  YES("", "--yes", "", "confirms the command"),
  NEW("", "--new", "", "founds a new, empty cluster without the old data"),
  FROM("", "--from", "NODE", "the node whose data the cluster continues with"),
  ALL("", "--all", "", "applies to every member of the cluster, or to all keys"),
  PREFIX("", "--prefix", "PREFIX", "the keys that begin with this"),
  NAMESPACE("", "--namespace", "NAME", "the objects in this namespace of Kubernetes"),
  RESOURCE("", "--resource", "NAME", "the objects of this resource of Kubernetes, such as secrets"),
  FORCE("", "--force", "", "does not wait for the other cluster or its store"),
  OVERWRITE("", "--overwrite", "", "also takes changed keys back, and keeps what it replaces"),
  WITHOUT_BACKUP("", "--without-backup", "", "skips the backup that is made first"),
  CONFIRM("", "--confirm", "PLAN", "carries out the plan with this ID; without it, shows the plan"),
  REPLACE_NEWER("", "--replace-newer", "", "may replace a newer backup, or one of another cluster"),
  DRY_RUN("", "--dry-run", "", "only shows what would be done"),
  URL("", "--url", "URL", "URL of the other store, like snapshot.file"),
  AT(
      "",
      "--at",
      "TIME",
      "restores the state at this time, for example 2026-01-02T03:04:05Z; except for restore also 10m or a revision"),
  TO("", "--to", "DIR", "the data directory to create"),
  FROM_TIME(
      "", "--from", "TIME", "the beginning: an age like 10m, a time like 14:05, or a revision"),
  TO_TIME("", "--to", "TIME", "the end, in the same forms (now)"),
  FILE("", "--file", "FILE", "reads this snapshot file, or the data directory of a stopped etcd"),
  TO_FILE("", "--to-file", "FILE", "with --file: the later file to compare it with"),
  NEW_FILE("", "--file", "FILE", "the snapshot file to create"),
  STORE("", "--url", "URL", "the store to read (snapshot.file)"),
  KEY("", "--key", "FILE", "the key of encrypted backups (tls.caKey)"),
  VALUES("", "--values", "", "also shows the values, which may be secrets"),
  BUNDLE(
      "", "--bundle", "FILE", "sets an empty machine up from this recovery bundle; -c is created"),
  PASSPHRASE_FILE("", "--passphrase-file", "FILE", "the file with the passphrase of the bundle"),
  HOST("", "--host", "HOST", "with --bundle: the address of this machine (detected)"),
  PEERS(
      "", "--peers", "HOST,...", "with --bundle, or for doctor: the addresses of all new machines"),
  WAIT(
      "",
      "--wait",
      "SECONDS",
      "without a running node: how long to listen for the other machines (60; 0 if it has data)"),
  DATA_DIR(
      "", "--data-dir", "DIR", "with --bundle: the data directory (as installed, or as before)"),
  KEEP_STORE(
      "", "--keep-store", "", "with --bundle: restores from the former store, and backs up to it"),
  CONFIG(
      "-c", "--config", "FILE", "the node's configuration; finds the running node by its dataDir"),
  DIR("", "--dir", "DIR", "directory of the files; created if missing (current directory)"),
  HOSTS(
      "",
      "--hosts",
      "HOST,...",
      "host names and addresses of the cluster, besides localhost (those of this machine)"),
  KEYS("", "--keys", "ecdsa|rsa", "the type of new keys (ecdsa)"),
  DAYS("", "--days", "N", "validity of the certificates (365)"),
  CA_DAYS("", "--ca-days", "N", "validity of a new authority (3650)"),
  RENEWED_DAYS("", "--days", "N", "validity from now on (as long as before)"),
  CA(
      "",
      "--ca",
      "DIR",
      "directory with ca.crt and ca.key (as configured, or else that of the files)"),
  PRINT("", "--print", "", "prints certificate and key instead of writing files"),
  ADOPT(
      "",
      "--adopt",
      "",
      "also renews certificates of another authority, and so lets their holders in"),
  TIMEOUT(
      "-t",
      "--timeout",
      "SECONDS",
      "timeout for the node's answer (10, then 60; 180 for orders and lists of backups;"
          + " none while a backup is made or read, or an etcd restarts)"),
  BACKGROUND("", "--background", "", ""),
  HELP("-h", "--help", "", "shows the help of a command");

  private final String shortName;
  private final String longName;
  private final String value;
  private final String help;

  Flag(String shortName, String longName, String value, String help) {
    this.shortName = shortName;
    this.longName = longName;
    this.value = value;
    this.help = help;
  }

  /** With its dash; empty for most flags. */
  public String shortName() {
    return shortName;
  }

  /** With its dashes. */
  public String longName() {
    return longName;
  }

  /** All spellings, the shortest first. */
  public List<String> names() {
    return shortName.isEmpty() ? List.of(longName) : List.of(shortName, longName);
  }

  /** The name of its value; empty for a flag without one. */
  public String value() {
    return value;
  }

  /** One line of help; empty for a flag that only e2d's own scripts use. */
  public String help() {
    return help;
  }

  /** Whether a command that has this flag requires it. */
  public boolean required() {
    return this == NEW || this == FROM || this == URL || this == NEW_FILE;
  }

  /** Whether {@code restore} takes it only for a recovery bundle, which needs no running node. */
  public boolean ofBundleRestore() {
    return List.of(BUNDLE, PASSPHRASE_FILE, HOST, PEERS, DATA_DIR, KEEP_STORE).contains(this);
  }

  /** Whether its value is a path that the node opens. */
  public boolean isPath() {
    return List.of(TO, PASSPHRASE_FILE, FILE, TO_FILE, NEW_FILE).contains(this);
  }

  /** Whether the text can be the flag's value. */
  public boolean accepts(String text) {
    return switch (this) {
      case OUTPUT -> text.equals("text") || text.equals("json");
      case KEYS -> text.equals("ecdsa") || text.equals("rsa");
      case WAIT -> text.matches("[0-9]{1,4}");
      case LIMIT -> text.matches("[1-9][0-9]{0,5}");
      case TIMEOUT, DAYS, CA_DAYS, RENEWED_DAYS -> text.matches("[1-9][0-9]{0,4}");
      // The node explains that an empty prefix needs --all.
      case PREFIX -> !text.startsWith("-");
      // "-" is standard input.
      case CONFIG -> !text.isEmpty();
      // What looks like a flag is one; the value before it was forgotten.
      default -> !text.isBlank() && !text.startsWith("-");
    };
  }

  /** The flag with this spelling. */
  public static Optional<Flag> of(String written, List<Flag> flags) {
    return flags.stream().filter(flag -> flag.names().contains(written)).findFirst();
  }
}
