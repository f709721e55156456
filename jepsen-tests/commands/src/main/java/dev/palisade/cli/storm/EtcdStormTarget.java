package dev.palisade.cli.storm;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.etcd.EtcdSystem;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The etcd of this machine with default settings. Its messages are built from the numbers of their
 * fields in etcd's rpc.proto, so that no stubs are generated.
 */
final class EtcdStormTarget implements StormTarget {
  // Of PutRequest and RangeRequest.
  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int RANGE_END = 2;
  private static final int LIMIT = 3;

  // Of LeaseGrantRequest, LeaseKeepAliveRequest and their responses.
  private static final int TTL = 1;
  private static final int ID = 1;
  private static final int ANSWERED_ID = 2;
  private static final int ANSWERED_TTL = 3;

  private static final MethodDescriptor<Empty, Empty> PUT = method("KV/Put");
  private static final MethodDescriptor<Empty, Empty> RANGE = method("KV/Range");
  private static final MethodDescriptor<Empty, Empty> GRANT = method("Lease/LeaseGrant");

  /** A stream, which also answers a single message. */
  private static final MethodDescriptor<Empty, Empty> RENEW = method("Lease/LeaseKeepAlive");

  private final EtcdSystem system = new EtcdSystem();

  @Override
  public SystemUnderTest system() {
    return system;
  }

  @Override
  public Runnable failDisk(Cluster cluster, int node, Disk how) throws InterruptedException {
    Duration delay = how == Disk.STALLED ? Duration.ofMinutes(10) : Duration.ofMillis(100);
    return DelayedSyncs.of(cluster.pid(node).orElseThrow(), delay);
  }

  @Override
  public PlainCall<?> put(ByteString key, ByteString value) {
    return PlainCall.of(
        PUT, message(Map.of(KEY, field(key), VALUE, field(value))), Function.identity());
  }

  @Override
  public PlainCall<?> range(int keys) {
    Field zero = field(ByteString.copyFrom(new byte[1]));
    Empty request = message(Map.of(KEY, zero, RANGE_END, zero, LIMIT, field(keys)));
    return PlainCall.of(RANGE, request, Function.identity());
  }

  @Override
  public PlainCall<?> shortSession() {
    return grant(Duration.ofSeconds(1));
  }

  @Override
  public PlainCall<Long> grant(Duration ttl) {
    Empty request = message(Map.of(TTL, field(ttl.toSeconds())));
    return PlainCall.of(GRANT, request, answer -> number(answer, ANSWERED_ID));
  }

  @Override
  public PlainCall<Boolean> renew(long lease) {
    Empty request = message(Map.of(ID, field(lease)));
    return PlainCall.of(RENEW, request, answer -> number(answer, ANSWERED_TTL) > 0);
  }

  @Override
  public void close() {
    system.close();
  }

  private static MethodDescriptor<Empty, Empty> method(String name) {
    MethodDescriptor.Marshaller<Empty> any = ProtoUtils.marshaller(Empty.getDefaultInstance());
    return MethodDescriptor.newBuilder(any, any)
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName("etcdserverpb." + name)
        .build();
  }

  private static Empty message(Map<Integer, Field> fields) {
    UnknownFieldSet.Builder all = UnknownFieldSet.newBuilder();
    fields.forEach(all::addField);
    return Empty.newBuilder().setUnknownFields(all.build()).build();
  }

  private static Field field(ByteString bytes) {
    return Field.newBuilder().addLengthDelimited(bytes).build();
  }

  private static Field field(long number) {
    return Field.newBuilder().addVarint(number).build();
  }

  /** 0 if the field is absent. */
  private static long number(Empty message, int field) {
    List<Long> values = message.getUnknownFields().getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }
}
