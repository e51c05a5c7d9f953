package sh.crit.e2d.itests.appliance;

import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/** Lets gRPC send each call to the next member that it is connected to, as etcd's client does. */
final class AllMembers extends NameResolverProvider {
  private static final String SCHEME = "members";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new AllMembers());
  }

  private AllMembers() {}

  /** Connects without TLS when it is used. */
  static ManagedChannel channel(List<String> clientUrls) {
    List<String> addresses =
        clientUrls.stream().map(url -> URI.create(url).getAuthority()).toList();
    return NettyChannelBuilder.forTarget(SCHEME + ":///" + String.join(",", addresses))
        .defaultLoadBalancingPolicy("round_robin")
        .usePlaintext()
        .build();
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    List<EquivalentAddressGroup> members =
        Stream.of(target.getPath().substring(1).split(",", -1))
            .map(address -> URI.create("//" + address))
            .map(uri ->
                new EquivalentAddressGroup(new InetSocketAddress(uri.getHost(), uri.getPort())))
            .toList();
    return new NameResolver() {
      @Override
      public String getServiceAuthority() {
        return "localhost";
      }

      @Override
      public void start(Listener2 listener) {
        listener.onResult(
            ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(members)).build());
      }

      @Override
      public void shutdown() {}
    };
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return 0;
  }
}
