package sh.crit.e2d.db;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.codec.DocumentCodec;
import sh.crit.e2d.db.internal.model.ConvertedTypes;

/**
 * The settings for the connection to etcd, and the namespace of the tables. Start with {@link #of},
 * which sets the defaults.
 *
 * @param endpoints client URLs of the members, all with {@code http://} or all with {@code
 *     https://}
 * @param namespace a name that separates applications; may contain letters, digits, {@code .},
 *     {@code _} and {@code -}
 * @param passing whether e2d clears the namespace after a restore of the cluster
 * @param tls the PEM files for {@code https://}
 * @param timeout the time limit for one request to etcd, including its retries; a transaction takes
 *     a few requests
 * @param retries how many times a transaction is retried after conflicts
 * @param operationLimit maximum number of operations in one transaction, the value of etcd's {@code
 *     --max-txn-ops}
 * @param byteLimit maximum size of one transaction, the value of etcd's {@code --max-request-bytes}
 * @param codec how rows are stored
 * @param user the user for etcd's authentication; without a user, etcd may use the common name of
 *     the client's certificate
 * @param converters the converters for the application's own types; see {@link #withConverter}
 * @param listener the listener that is notified of each finished call
 * @param fixed whether only the given endpoints are used; see {@link #withFixedEndpoints}
 */
public record E2dbConfig(
    List<String> endpoints,
    String namespace,
    boolean passing,
    Optional<Tls> tls,
    Duration timeout,
    int retries,
    int operationLimit,
    int byteLimit,
    DocumentCodec codec,
    Optional<User> user,
    Map<Class<?>, Converter<?, ?>> converters,
    E2dbListener listener,
    boolean fixed) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]+");
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final int RETRIES = 50;
  private static final int OPERATIONS = 128;
  private static final int MIN_OPERATIONS = 8;
  private static final int BYTES = 1536 * 1024;

  /**
   * The PEM files for TLS.
   *
   * @param ca the CAs that issue the members' certificates
   * @param cert the client's certificate, for members that require one; used only with {@code key}
   * @param key the client's private key: PKCS#8, PKCS#1 (RSA) or SEC1 (EC), without a passphrase
   */
  public record Tls(Path ca, Optional<Path> cert, Optional<Path> key) {}

  /** A user of etcd's authentication. */
  public record User(String name, String password) {
    /** Omits the password. */
    @Override
    public String toString() {
      return "User[" + name + "]";
    }
  }

  /**
   * How fields of a type are stored.
   *
   * @param type the application's own type
   * @param stored a single-valued type that e2db supports natively
   */
  public record Converter<T, S>(
      Class<T> type, Class<S> stored, Function<T, S> write, Function<S, T> read) {
    /**
     * Checks the types.
     *
     * @throws E2dbException BAD_CONFIGURATION
     */
    public Converter {
      boolean whole = type != null && stored != null && write != null && read != null;
      check(whole, "withConverter", "an argument is null; pass the types and two functions");
      ConvertedTypes.check(type, stored);
    }
  }

  /** Creates settings with no user, no converters and no listener. */
  public E2dbConfig(
      List<String> endpoints,
      String namespace,
      boolean passing,
      Optional<Tls> tls,
      Duration timeout,
      int retries,
      int operationLimit,
      int byteLimit,
      DocumentCodec codec) {
    this(
        endpoints,
        namespace,
        passing,
        tls,
        timeout,
        retries,
        operationLimit,
        byteLimit,
        codec,
        Optional.empty(),
        Map.of(),
        call -> {},
        false);
  }

  /**
   * Checks the settings.
   *
   * @throws E2dbException BAD_CONFIGURATION
   */
  public E2dbConfig {
    check(endpoints != null && !hasNull(endpoints), "endpoints", "contains null; pass URLs");
    check(namespace != null, "namespace", "is null; pass a name");
    check(tls != null, "tls", "is null; omit it, or specify files");
    check(timeout != null, "timeout", "is null; use a few seconds");
    check(codec != null, "codec", "is null; pass DocumentCodec.json()");
    check(user != null, "user", "is null; omit it, or specify one");
    check(converters != null, "converters", "is null; pass an empty map");
    check(listener != null, "listener", "is null; omit it, or specify one");
    converters = Map.copyOf(converters);
    endpoints = List.copyOf(endpoints);
    check(!endpoints.isEmpty(), "endpoints", "is empty; specify a URL like http://127.0.0.1:2379");
    check(
        NAME.matcher(namespace).matches(),
        "namespace",
        "'" + namespace + "' is not a valid name; use letters, digits, '.', '_' and '-'");
    check(
        timeout.compareTo(Duration.ofMillis(1)) >= 0,
        "timeout",
        timeout + " is too short; use a few seconds");
    check(retries >= 0, "retries", retries + " is negative; 0 means no retries");
    check(
        operationLimit >= MIN_OPERATIONS,
        "operationLimit",
        operationLimit + " is too low; etcd's default is " + OPERATIONS);
    check(byteLimit > 0, "byteLimit", byteLimit + " is too low; etcd's default is " + BYTES);
  }

  private static boolean hasNull(List<String> texts) {
    return texts.stream().anyMatch(Objects::isNull);
  }

  private static void check(boolean good, String key, String what) {
    if (!good) {
      throw new E2dbException(Reason.BAD_CONFIGURATION, "E2dbConfig." + key, what);
    }
  }

  /** Returns a configuration with the namespace {@code default} and etcd's default limits. */
  public static E2dbConfig of(String... endpoints) {
    return new E2dbConfig(
        endpoints == null ? null : Arrays.asList(endpoints),
        "default",
        false,
        Optional.empty(),
        TIMEOUT,
        RETRIES,
        OPERATIONS,
        BYTES,
        DocumentCodec.json());
  }

  /** Returns a copy with another namespace. */
  public E2dbConfig withNamespace(String name) {
    return with(copy -> {
      copy.namespace = name;
      copy.passing = false;
    });
  }

  /**
   * Returns a copy with a passing (ephemeral) namespace, which e2d clears after a restore. Use it
   * for data that only describes the running cluster.
   */
  public E2dbConfig withPassingNamespace(String name) {
    return with(copy -> {
      copy.namespace = name;
      copy.passing = true;
    });
  }

  /** Returns a copy with these files for {@code https://}; null for none. */
  public E2dbConfig withTls(Tls files) {
    return with(copy -> copy.tls = Optional.ofNullable(files));
  }

  /** Returns a copy with another timeout for a request. */
  public E2dbConfig withTimeout(Duration time) {
    return with(copy -> copy.timeout = time);
  }

  /** Returns a copy with another limit for retries of a transaction; 0 disables retries. */
  public E2dbConfig withRetries(int count) {
    return with(copy -> copy.retries = count);
  }

  /** Returns a copy with other transaction limits, which should match those of etcd. */
  public E2dbConfig withLimits(int operations, int bytes) {
    return with(copy -> {
      copy.operationLimit = operations;
      copy.byteLimit = bytes;
    });
  }

  /** Returns a copy with another codec. */
  public E2dbConfig withCodec(DocumentCodec other) {
    return with(copy -> copy.codec = other);
  }

  /**
   * Returns a copy with a user for etcd's authentication. The user's role needs the permission
   * {@code readwrite} for the prefix {@code /e2db/NAMESPACE/}, or {@code
   * /_e2d/e2db/space/NAMESPACE/} for a passing (ephemeral) namespace.
   */
  public E2dbConfig withUser(String name, String password) {
    return with(copy -> copy.user = Optional.of(new User(name, password)));
  }

  /**
   * Returns a copy that stores a type as text; see {@link #withConverter(Class, Class, Function,
   * Function)}.
   */
  public <T> E2dbConfig withConverter(
      Class<T> type, Function<T, String> write, Function<String, T> read) {
    return withConverter(type, String.class, write, read);
  }

  /**
   * Returns a copy that converts values of {@code type} to {@code stored} for storage. Rows are
   * found and sorted by the stored form, so equal values must have the same stored form.
   * Applications without the converter declare the same fields with the stored type.
   *
   * @throws E2dbException BAD_CONFIGURATION
   */
  public <T, S> E2dbConfig withConverter(
      Class<T> type, Class<S> stored, Function<T, S> write, Function<S, T> read) {
    Map<Class<?>, Converter<?, ?>> all = new HashMap<>(converters);
    all.put(type, new Converter<>(type, stored, write, read));
    return with(copy -> copy.converters = all);
  }

  /**
   * Returns a copy with a listener for metrics, traces or logs, which replaces any previous
   * listener.
   */
  public E2dbConfig withListener(E2dbListener other) {
    return with(copy -> copy.listener = other);
  }

  /**
   * Returns a copy that uses only the given endpoints, for example those of a proxy. By default,
   * e2db also uses the other reachable members that etcd lists, unless it would have to send them a
   * password without TLS.
   *
   * <p>The proxy should forward TCP connections. A gRPC proxy keeps the connection open during a
   * restore, so e2db must make one additional read before a write that follows an idle period.
   */
  public E2dbConfig withFixedEndpoints() {
    return with(copy -> copy.fixed = true);
  }

  private E2dbConfig with(Consumer<Copy> change) {
    Copy copy = new Copy(this);
    change.accept(copy);
    return copy.config();
  }

  /** A mutable copy of the record's components, which the "with" methods change. */
  private static final class Copy {
    private final List<String> endpoints;
    private String namespace;
    private boolean passing;
    private Optional<Tls> tls;
    private Duration timeout;
    private int retries;
    private int operationLimit;
    private int byteLimit;
    private DocumentCodec codec;
    private Optional<User> user;
    private Map<Class<?>, Converter<?, ?>> converters;
    private E2dbListener listener;
    private boolean fixed;

    Copy(E2dbConfig of) {
      endpoints = of.endpoints;
      namespace = of.namespace;
      passing = of.passing;
      tls = of.tls;
      timeout = of.timeout;
      retries = of.retries;
      operationLimit = of.operationLimit;
      byteLimit = of.byteLimit;
      codec = of.codec;
      user = of.user;
      converters = of.converters;
      listener = of.listener;
      fixed = of.fixed;
    }

    E2dbConfig config() {
      return new E2dbConfig(
          endpoints,
          namespace,
          passing,
          tls,
          timeout,
          retries,
          operationLimit,
          byteLimit,
          codec,
          user,
          converters,
          listener,
          fixed);
    }
  }
}
