package sh.crit.e2d.db.internal.etcd;

import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.transport.EtcdUser;
import sh.crit.e2d.transport.MemberChannels;
import sh.crit.e2d.transport.MemberUrl;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.ReloadingKeyManager;

/** The gRPC channels, one for each member. */
final class ChannelSelector implements AutoCloseable {
  private static final int WINDOW_BYTES = 4 << 20;
  private static final long CLOSE_SECONDS = 2;
  private static final long KEEP_ALIVE_SECONDS = 30;
  private static final String USUAL_PORT = ":2379";

  private final EtcdUser user;
  private final Optional<SslContext> tls;
  private final EventLoopGroup loop;

  /** The URLs from the configuration. */
  private final Set<MemberUrl> given;

  private final Map<MemberUrl, ManagedChannel> open = new LinkedHashMap<>();

  /** The channels that calls use. The other open channels are still being verified. */
  private volatile List<ManagedChannel> used = List.of();

  private boolean closed;

  /**
   * Creates the channels, which connect when they are first used.
   *
   * @throws E2dbException BAD_CONFIGURATION
   */
  ChannelSelector(E2dbConfig config, EtcdUser user) {
    this.user = user;
    this.given =
        config.endpoints().stream()
            .map(ChannelSelector::url)
            .collect(Collectors.toCollection(LinkedHashSet::new));
    this.tls =
        given.stream().anyMatch(MemberUrl::tls) ? Optional.of(tls(config)) : Optional.empty();
    this.loop = MemberChannels.eventLoop("e2db");
    given.forEach(url -> open(url).ifPresent(this::use));
  }

  int count() {
    return used.size();
  }

  /** Returns the channel at the given index, modulo the number of channels in use. */
  ManagedChannel get(int number) {
    List<ManagedChannel> now = used;
    return now.get(Math.floorMod(number, now.size()));
  }

  /**
   * Opens a channel, without using it for calls yet. Returns empty if a channel to that URL is
   * already open, or if the URL is not trusted.
   */
  synchronized Optional<ManagedChannel> open(MemberUrl url) {
    if (closed || open.containsKey(url) || !(given.contains(url) || isTrusted(url))) {
      return Optional.empty();
    }
    ManagedChannel channel = channel(url);
    open.put(url, channel);
    return Optional.of(channel);
  }

  /**
   * Whether a URL that etcd lists, but the configuration does not, may be used. Without TLS,
   * anybody could answer at that URL and receive passwords, or data that is otherwise encrypted in
   * transit.
   */
  private boolean isTrusted(MemberUrl url) {
    return url.tls() ? tls.isPresent() : tls.isEmpty() && !user.isNamed();
  }

  /** Lets calls use a channel. */
  synchronized void use(ManagedChannel channel) {
    used = Stream.concat(used.stream(), Stream.of(channel)).toList();
  }

  /** Closes a channel. */
  synchronized void drop(MemberUrl url) {
    ManagedChannel channel = open.remove(url);
    used = used.stream().filter(each -> !each.equals(channel)).toList();
    channel.shutdown();
  }

  /** Returns the URLs of open channels that were learned from etcd instead of being configured. */
  synchronized List<MemberUrl> learned() {
    return open.keySet().stream().filter(url -> !given.contains(url)).toList();
  }

  private ManagedChannel channel(MemberUrl url) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    // gRPC also loads providers through the context class loader, so use a loader that cannot see
    // another copy of gRPC.
    thread.setContextClassLoader(ChannelSelector.class.getClassLoader());
    try {
      NettyChannelBuilder builder =
          MemberChannels.builder(url.host(), url.port(), loop)
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
              .flowControlWindow(WINDOW_BYTES)
              .intercept(user);
      return tls.filter(context -> url.tls())
          .map(context -> builder.sslContext(context).build())
          .orElseGet(() -> builder.usePlaintext().build());
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  private static MemberUrl url(String endpoint) {
    return MemberUrl.parse(endpoint)
        .or(() -> MemberUrl.parse(endpoint.replaceFirst("/?$", USUAL_PORT)))
        .orElseThrow(() ->
            new E2dbException(
                Reason.BAD_CONFIGURATION,
                "E2dbConfig.endpoints",
                "'" + endpoint + "' is not a client URL; use the form http://10.0.2.15:2379"));
  }

  private static SslContext tls(E2dbConfig config) {
    E2dbConfig.Tls files =
        config
            .tls()
            .orElseThrow(() ->
                new E2dbException(
                    Reason.BAD_CONFIGURATION,
                    "E2dbConfig.tls",
                    "is missing, but an endpoint begins with https; specify the CA certificate file"));
    try {
      SslContextBuilder builder =
          GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
              .trustManager(PemFile.read(files.ca()).certificates());
      if (files.cert().isPresent() && files.key().isPresent()) {
        builder.keyManager(new ReloadingKeyManager(files.cert().get(), files.key().get()));
      }
      return builder.build();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new E2dbException(
          Reason.BAD_CONFIGURATION, "E2dbConfig.tls", "TLS cannot be used: " + e.getMessage(), e);
    }
  }

  /** Closes all channels, which fails all running calls. Closing again has no effect. */
  @Override
  public void close() {
    List<ManagedChannel> all;
    synchronized (this) {
      closed = true;
      all = List.copyOf(open.values());
    }
    all.forEach(ManagedChannel::shutdownNow);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS);
    try {
      for (ManagedChannel channel : all) {
        if (!channel.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          break;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    MemberChannels.end(loop);
  }
}
