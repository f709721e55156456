package dev.palisade.client.internal.transport;

import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;

/**
 * gRPC finds its own resolver and balancer through service files. A tool that packs an application
 * into one jar keeps only one file of each name, and so may drop these two.
 */
final class GrpcDefaults {
  private GrpcDefaults() {}

  /** Registers those that are missing, and replaces none of the application's. */
  static synchronized void restore() throws ReflectiveOperationException {
    NameResolverRegistry resolvers = NameResolverRegistry.getDefaultRegistry();
    if (resolvers.getProviderForScheme("dns") == null) {
      resolvers.register(
          create("io.grpc.internal.DnsNameResolverProvider", NameResolverProvider.class));
    }
    LoadBalancerRegistry balancers = LoadBalancerRegistry.getDefaultRegistry();
    if (balancers.getProvider("pick_first") == null) {
      balancers.register(
          create("io.grpc.internal.PickFirstLoadBalancerProvider", LoadBalancerProvider.class));
    }
  }

  /** By name, because gRPC offers these classes only at run time. */
  private static <T> T create(String name, Class<T> type) throws ReflectiveOperationException {
    return Class.forName(name).asSubclass(type).getConstructor().newInstance();
  }
}
