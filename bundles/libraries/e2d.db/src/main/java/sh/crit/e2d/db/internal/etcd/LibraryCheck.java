package sh.crit.e2d.db.internal.etcd;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.netty.buffer.PooledByteBufAllocator;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;

/**
 * Detects libraries that are too old, because an application's build can override their versions.
 *
 * <p>Each probe uses a feature that older versions lack. Version numbers are unreliable: shaded
 * jars and bundles lose them, and fixes are backported. The probes are lambdas, not method
 * references, so that they are linked only when they run.
 */
public final class LibraryCheck {
  private static final Logger LOGGER = LoggerFactory.getLogger(LibraryCheck.class);
  private static final String SUBJECT = "E2db.connect";
  private static final String ALIGN_GRPC = "import io.grpc:grpc-bom 1.70.0 or later";
  private static final int NETTY_PAGE_BYTES = 8192;

  private LibraryCheck() {}

  /**
   * Throws if a library is so old that every call to etcd would fail, and logs a warning if only
   * some calls would fail.
   *
   * @param defaultCodec whether rows are stored with Jackson
   * @throws E2dbException BAD_CONFIGURATION
   */
  public static void check(boolean defaultCodec) {
    List<String> fatal = new ArrayList<>();
    protobuf().ifPresent(fatal::add);
    guava().ifPresent(fatal::add);
    jackson().ifPresent(defaultCodec ? fatal::add : LOGGER::warn);
    netty().ifPresent(grpcCreatesAllocator() ? fatal::add : LOGGER::warn);
    grpcStreams().ifPresent(LOGGER::warn);
    if (!fatal.isEmpty()) {
      throw new E2dbException(Reason.BAD_CONFIGURATION, SUBJECT, String.join("; ", fatal));
    }
    warnOfMixedGrpc();
  }

  /** Returns the exception for a linkage error that none of the probes has predicted. */
  public static E2dbException incompatible(LinkageError error) {
    return new E2dbException(
        Reason.BAD_CONFIGURATION,
        SUBJECT,
        "a library is missing or incompatible ("
            + error
            + "); all gRPC modules need the same version, and so do all Netty modules: "
            + ALIGN_GRPC
            + ", and io.netty:netty-bom 4.1.52.Final or later",
        error);
  }

  /** Throws BAD_CONFIGURATION if gRPC is too old for watches and lease renewals. */
  static void requireStreams() {
    Optional<String> problem = grpcStreams();
    if (problem.isPresent()) {
      throw new E2dbException(Reason.BAD_CONFIGURATION, "", problem.get());
    }
  }

  private static Optional<String> grpcStreams() {
    return probe(
            "gRPC (io.grpc:grpc-bom) 1.70.0",
            () -> BlockingClientCall.class,
            () -> ClientCalls.class)
        .map(
            problem -> "watches, caches, live values, locks and elections do not work: " + problem);
  }

  private static Optional<String> jackson() {
    return probe(
        "Jackson (com.fasterxml.jackson.core:jackson-core) 2.16.0",
        () -> StreamReadConstraints.builder().maxNameLength(1),
        () -> JsonFactory.class);
  }

  /**
   * Probes protobuf. Older versions cannot serialize etcd's messages, and gRPC then waits forever.
   */
  private static Optional<String> protobuf() {
    return probe(
        "protobuf (com.google.protobuf:protobuf-java) 3.21.7",
        () -> RangeRequest.newBuilder().build().toByteArray(),
        () -> ByteString.class);
  }

  private static Optional<String> netty() {
    return probe(
        "Netty (io.netty:netty-bom) 4.1.52.Final",
        () -> new PooledByteBufAllocator(false, 0, 0, NETTY_PAGE_BYTES, 0, 0, 0, false),
        () -> PooledByteBufAllocator.class);
  }

  /**
   * Whether gRPC creates its own Netty allocator. If it does not, because it is old or uses Netty's
   * default allocator, it may work with an old Netty.
   */
  private static boolean grpcCreatesAllocator() {
    return grpcStreams().isEmpty()
        && Boolean.parseBoolean(System.getProperty("io.grpc.netty.useCustomAllocator", "true"));
  }

  /** Probes Guava by creating a header key, because gRPC validates header names with Guava. */
  private static Optional<String> guava() {
    return failureOf(() -> Metadata.Key.of("probe", Metadata.ASCII_STRING_MARSHALLER))
        .filter(failure -> failure.toString().contains("Preconditions"))
        .map(failure -> "e2db needs Guava (com.google.guava:guava) 20.0 or later");
  }

  /**
   * Warns if the gRPC modules have different versions. Some combinations work, so this is not an
   * error.
   */
  private static void warnOfMixedGrpc() {
    Map<String, String> versions = new TreeMap<>();
    for (Class<?> type : List.of(Metadata.class, ClientCalls.class, NettyChannelBuilder.class)) {
      Optional.ofNullable(type.getPackage().getImplementationVersion())
          .ifPresent(version -> versions.put(type.getPackageName(), version));
    }
    if (Set.copyOf(versions.values()).size() > 1) {
      LOGGER.warn(
          "gRPC modules have different versions {}; if calls fail, {}", versions, ALIGN_GRPC);
    }
  }

  /**
   * Returns an error message if a library is missing or too old; empty if it works.
   *
   * @param anyClass a class that all versions of the library have
   */
  private static Optional<String> probe(
      String needed, Supplier<?> use, Supplier<Class<?>> anyClass) {
    return failureOf(use)
        .map(failure -> "e2db needs " + needed + " or later, but found " + origin(anyClass));
  }

  private static String origin(Supplier<Class<?>> anyClass) {
    if (failureOf(anyClass).isPresent()) {
      return "none";
    }
    CodeSource source = anyClass.get().getProtectionDomain().getCodeSource();
    return source == null ? "an older version" : String.valueOf(source.getLocation());
  }

  private static Optional<Throwable> failureOf(Supplier<?> use) {
    try {
      var _ = use.get();
      return Optional.empty();
    } catch (LinkageError | UnsupportedOperationException e) {
      LOGGER.debug("a library probe failed", e);
      return Optional.of(e);
    }
  }
}
