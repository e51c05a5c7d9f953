package sh.crit.e2d.keyspace.internal.keys;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.data.Bytes;

/** The keys that a command selects. Two selections are equal if they have the same arguments. */
public final class KeySelection {
  private static final byte[] OWN = "/_e2d/".getBytes(StandardCharsets.US_ASCII);

  /**
   * Matches the API group suffix of a built-in resource, as in {@code deployments.apps}. kubectl
   * accepts the suffix, but the etcd keys do not contain the group.
   */
  private static final Pattern BUILT_IN_GROUP =
      Pattern.compile(
          "\\.(apps|batch|policy|autoscaling|(rbac\\.|flowcontrol\\.)?[a-z]+\\.k8s\\.io)$");

  /**
   * The Unicode replacement character, as an escaped key. Java substitutes it for the non-ASCII
   * characters of a command-line argument if the locale is not installed.
   */
  private static final String UNREAD = "\\xef\\xbf\\xbd";

  private final Bytes prefix;
  private final Predicate<byte[]> test;
  private final String arguments;
  private final String description;

  private KeySelection(Bytes prefix, Predicate<byte[]> test, String arguments, String description) {
    this.prefix = prefix;
    this.test = test;
    this.arguments = arguments;
    this.description = description;
  }

  /** All keys but those of e2d itself. */
  public static KeySelection all() {
    return new KeySelection(Bytes.of(""), key -> !isOwn(key), "--all", "the whole database");
  }

  /** One key. */
  public static KeySelection key(Bytes key) {
    byte[] wanted = key.toArray();
    String text = KeyText.of(key);
    return new KeySelection(key, any -> Arrays.equals(any, wanted), word(text), "the key " + text);
  }

  /** The keys with a prefix. e2d's own keys are included only if the prefix begins with /_e2d. */
  public static KeySelection prefix(Bytes prefix) {
    if (prefix.size() == 0) {
      return all();
    }
    byte[] wanted = prefix.toArray();
    boolean withOwn = wanted.length >= OWN.length - 1;
    String text = KeyText.of(prefix);
    return new KeySelection(
        prefix,
        key -> startsWith(key, wanted) && (withOwn || !isOwn(key)),
        "--prefix " + word(text),
        "the prefix " + text);
  }

  /** The objects in a Kubernetes namespace, and the namespace itself. */
  public static KeySelection namespace(String namespace) {
    return objects(KubernetesKey.ROOT, namespace, "");
  }

  /** The objects of a Kubernetes resource in all namespaces, and its CRD if it has one. */
  public static KeySelection resource(String resource) {
    return objects(KubernetesKey.ROOT, "", resource);
  }

  /**
   * The objects of a {@link #namespace} or a {@link #resource} below a root (the API server's
   * --etcd-prefix). If both are given, selects only the objects of that resource in that namespace.
   */
  public static KeySelection objects(String root, String namespace, String resource) {
    String where = canonical(namespace);
    String what = canonical(resource);
    if (what.isEmpty()) {
      KubernetesKey itself = new KubernetesKey(root, KubernetesKey.NAMESPACES, "", where);
      return below(
          root,
          object -> object.namespace().equals(where) || object.equals(itself),
          "--namespace " + word(where),
          "the namespace " + where);
    }
    if (where.isEmpty()) {
      KubernetesKey definition = new KubernetesKey(root, KubernetesKey.DEFINITIONS, "", what);
      return below(
          root,
          ofResource(what).or(definition::equals),
          "--resource " + word(what),
          "the resource " + what);
    }
    return below(
        root,
        ofResource(what).and(object -> object.namespace().equals(where)),
        "--namespace " + word(where) + " --resource " + word(what),
        "the resource " + what + " in the namespace " + where);
  }

  /** Finds the Kubernetes root prefix for a command line that specifies none. */
  public interface UsualRoot {
    String find() throws E2dException;
  }

  /**
   * Parses the selection from a command line. Arguments that were not given are empty. If a
   * namespace or a resource is given, {@code prefix} is the API server's --etcd-prefix.
   *
   * @throws E2dException BAD_USAGE unless the keys are selected in exactly one way
   */
  public static KeySelection parse(
      String key, String prefix, String namespace, String resource, boolean all, UsualRoot usual)
      throws E2dException {
    boolean objects = !namespace.isEmpty() || !resource.isEmpty();
    int ways = (key.isEmpty() ? 0 : 1) + (objects || !prefix.isEmpty() ? 1 : 0) + (all ? 1 : 0);
    if (ways == 0) {
      throw misused(
          "specify a key, --prefix, --namespace or --resource; an empty prefix means all keys, which needs --all");
    }
    if (ways > 1) {
      throw misused(
          "select the keys in one way: by a key, by --prefix, by --namespace and --resource, or by --all");
    }
    if (!objects) {
      return key.isEmpty() ? prefix(KeyText.parse(prefix)) : key(KeyText.parse(key));
    }
    if (!prefix.isEmpty() && !prefix.endsWith("/")) {
      throw misused(
          "with --namespace or --resource, --prefix is the --etcd-prefix of the API server, with a trailing slash");
    }
    return objects(prefix.isEmpty() ? usual.find() : canonical(prefix), namespace, resource);
  }

  private static E2dException misused(String problem) {
    return new E2dException(ErrorCode.BAD_USAGE, "keys.select", "", problem);
  }

  /** Whether a key is one of e2d's own, below /_e2d/. */
  public static boolean isOwn(byte[] key) {
    return startsWith(key, OWN);
  }

  /** Whether a key is selected. */
  public boolean matches(byte[] key) {
    return test.test(key);
  }

  /** Whether a key is selected. */
  public boolean matches(Bytes key) {
    return matches(key.toArray());
  }

  /**
   * Returns a hint to show if no key matched, for example that a prefix may have been typed as a
   * key.
   */
  public Optional<String> hintIfEmpty() {
    if (arguments.contains(UNREAD)) {
      return Optional.of(
          "the argument did not arrive as UTF-8; set LC_ALL=C.UTF-8, or type its bytes as \\xNN");
    }
    return equals(key(prefix))
        ? Optional.of(
            "only this exact key was searched for; use --prefix for the keys that begin with it")
        : Optional.empty();
  }

  /** The prefix that all selected keys have. */
  public Bytes commonPrefix() {
    return prefix;
  }

  /** The selection as command-line arguments, quoted if needed: {@code --namespace shop}. */
  public String arguments() {
    return arguments;
  }

  /** The selection as a phrase for messages: {@code the namespace shop}. */
  public String description() {
    return description;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeySelection selection && arguments.equals(selection.arguments);
  }

  @Override
  public int hashCode() {
    return arguments.hashCode();
  }

  static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  private static KeySelection below(
      String root, Predicate<KubernetesKey> test, String arguments, String description) {
    boolean usual = root.equals(KubernetesKey.ROOT);
    return new KeySelection(
        KeyText.parse(root),
        key -> KubernetesKey.of(root, key).filter(test).isPresent(),
        usual ? arguments : "--prefix " + word(root) + " " + arguments,
        usual ? description : description + " below " + root);
  }

  private static Predicate<KubernetesKey> ofResource(String name) {
    String builtIn = BUILT_IN_GROUP.matcher(name.toLowerCase(Locale.ROOT)).replaceFirst("");
    return object -> object.resource().equals(name) || object.resource().equals(builtIn);
  }

  private static String canonical(String typed) {
    return KeyText.of(KeyText.parse(typed));
  }

  /** Quotes a text as a shell word, and escapes a leading dash, which would be read as a flag. */
  private static String word(String text) {
    return KeyText.quoted(text.startsWith("-") ? "\\x2d" + text.substring(1) : text);
  }
}
