package dev.palisade.cli.storm;

import com.google.protobuf.ByteString;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.palisade.PalisadeSystem;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.GrantLeaseResponse;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.SessionsGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** Palisade as the target of a drill. */
final class PalisadeStormTarget implements StormTarget {
  private static final long SESSION_MILLIS = 1_000;

  private final PalisadeSystem system;

  /** With default settings. */
  PalisadeStormTarget() throws IOException {
    this(server(), Map.of());
  }

  /**
   * @param settings those that differ from the defaults
   */
  PalisadeStormTarget(List<String> server, Map<String, String> settings) {
    long clusterId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    system = new PalisadeSystem(server, clusterId, settings);
  }

  /**
   * The command of a server for a light load. It uses only the JVM's quick compiler, because the
   * other one would take most of the processors from several new clusters.
   */
  static List<String> lightServer() throws IOException {
    List<String> server = server();
    server.add(1, "-XX:TieredStopAtLevel=1");
    return server;
  }

  /** The command of a server that ends with this process. */
  static List<String> server() throws IOException {
    List<String> server = new ArrayList<>(ServerProgram.command());
    server.add("--until-stdin-closes");
    return server;
  }

  @Override
  public SystemUnderTest system() {
    return system;
  }

  @Override
  public Runnable failDisk(Cluster cluster, int node, Disk how) {
    cluster.preloaded(node).setDisk(how);
    return () -> cluster.preloaded(node).setDisk(Disk.FINE);
  }

  @Override
  public PlainCall<?> put(ByteString key, ByteString value) {
    PutRequest request = PutRequest.newBuilder().setKey(key).setValue(value).build();
    return PlainCall.of(KvGrpc.getPutMethod(), request, Function.identity());
  }

  @Override
  public PlainCall<?> range(int keys) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .setLimit(keys)
            .build();
    return PlainCall.of(KvGrpc.getRangeMethod(), request, Function.identity());
  }

  @Override
  public PlainCall<?> shortSession() {
    OpenSessionRequest request =
        OpenSessionRequest.newBuilder().setTtlMillis(SESSION_MILLIS).build();
    return PlainCall.of(SessionsGrpc.getOpenMethod(), request, Function.identity());
  }

  @Override
  public PlainCall<Long> grant(Duration ttl) {
    GrantLeaseRequest request = GrantLeaseRequest.newBuilder().setTtlMillis(ttl.toMillis()).build();
    return PlainCall.of(LeasesGrpc.getGrantMethod(), request, GrantLeaseResponse::getLease);
  }

  @Override
  public PlainCall<Boolean> renew(long lease) {
    RenewLeasesRequest request = RenewLeasesRequest.newBuilder().addLeases(lease).build();
    return PlainCall.of(
        LeasesGrpc.getRenewMethod(), request, answer -> answer.getEndedCount() == 0);
  }

  @Override
  public void close() {
    system.close();
  }
}
