package dev.palisade.cli.rig;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** The calls of etcd. Its messages are built from the numbers of their fields in rpc.proto. */
final class EtcdProtocol implements Protocol {
  // Of PutRequest and RangeRequest. A range without more fields is linearizable.
  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int RANGE_END = 2;
  private static final int LIMIT = 3;

  // Of LeaseGrantRequest, LeaseKeepAliveRequest and their responses.
  private static final int TTL = 1;
  private static final int ID = 1;
  private static final int ANSWERED_ID = 2;
  private static final int ANSWERED_TTL = 3;

  // Of StatusResponse and its ResponseHeader.
  private static final int HEADER = 1;
  private static final int LEADER = 4;
  private static final int MEMBER = 2;

  private static final MethodDescriptor<byte[], byte[]> PUT = method("KV/Put");
  private static final MethodDescriptor<byte[], byte[]> RANGE = method("KV/Range");
  private static final MethodDescriptor<byte[], byte[]> GRANT = method("Lease/LeaseGrant");
  private static final MethodDescriptor<byte[], byte[]> STATUS = method("Maintenance/Status");

  /** A stream, which also answers a single message. */
  private static final MethodDescriptor<byte[], byte[]> RENEW = method("Lease/LeaseKeepAlive");

  @Override
  public PlainCall<?> put(ByteString key, ByteString value) {
    byte[] request =
        message(
            out -> {
              out.writeBytes(KEY, key);
              out.writeBytes(VALUE, value);
            });
    return PlainCall.of(PUT, request, Function.identity());
  }

  PlainCall<?> get(ByteString key) {
    return PlainCall.of(RANGE, message(out -> out.writeBytes(KEY, key)), Function.identity());
  }

  @Override
  public PlainCall<?> range(int keys) {
    byte[] request =
        message(
            out -> {
              out.writeByteArray(KEY, new byte[1]);
              out.writeByteArray(RANGE_END, new byte[1]);
              out.writeInt64(LIMIT, keys);
            });
    return PlainCall.of(RANGE, request, Function.identity());
  }

  @Override
  public PlainCall<?> shortSession() {
    return grant(Duration.ofSeconds(1));
  }

  @Override
  public PlainCall<Long> grant(Duration ttl) {
    byte[] request = message(out -> out.writeInt64(TTL, ttl.toSeconds()));
    return PlainCall.of(GRANT, request, answer -> number(answer, ANSWERED_ID));
  }

  @Override
  public PlainCall<Boolean> renew(long lease) {
    byte[] request = message(out -> out.writeInt64(ID, lease));
    return PlainCall.of(RENEW, request, answer -> number(answer, ANSWERED_TTL) > 0);
  }

  /** Asks a node whether it leads. */
  PlainCall<Boolean> leads() {
    return PlainCall.of(
        STATUS,
        new byte[0],
        answer -> {
          long leader = number(answer, LEADER);
          return leader != 0
              && field(answer, HEADER).getLengthDelimitedList().stream()
                  .anyMatch(header -> number(header.toByteArray(), MEMBER) == leader);
        });
  }

  private static MethodDescriptor<byte[], byte[]> method(String name) {
    return RawMessages.method("etcdserverpb." + name);
  }

  private interface Fields {
    void write(CodedOutputStream out) throws IOException;
  }

  private static byte[] message(Fields fields) {
    try {
      ByteArrayOutputStream message = new ByteArrayOutputStream();
      CodedOutputStream out = CodedOutputStream.newInstance(message);
      fields.write(out);
      out.flush();
      return message.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
  }

  /** 0 if the field is absent. */
  private static long number(byte[] message, int field) {
    List<Long> values = field(message, field).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }

  private static UnknownFieldSet.Field field(byte[] message, int field) {
    try {
      return UnknownFieldSet.parseFrom(message).getField(field);
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL.withCause(e).asRuntimeException();
    }
  }
}
