package dev.palisade.cli.rig;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Lets gRPC carry messages that are encoded already, so that no stubs are generated. */
public final class RawMessages implements MethodDescriptor.Marshaller<byte[]> {
  private RawMessages() {}

  /** A unary method by its full name, as in {@code etcdserverpb.KV/Put}. */
  public static MethodDescriptor<byte[], byte[]> method(String fullName) {
    return MethodDescriptor.newBuilder(new RawMessages(), new RawMessages())
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(fullName)
        .build();
  }

  @Override
  public InputStream stream(byte[] message) {
    return new ByteArrayInputStream(message);
  }

  @Override
  public byte[] parse(InputStream stream) {
    try {
      return stream.readAllBytes();
    } catch (IOException e) {
      throw Status.INTERNAL.withCause(e).asRuntimeException();
    }
  }
}
