package dev.palisade.kv.server.port;

import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.io.InputStream;

/**
 * Shows the messages of a service to its guards as streams of bytes, without touching them. gRPC's
 * {@code useInputStreamMessages} would copy each answer through two new buffers of 8 KiB.
 */
public final class MessageBytes implements MethodDescriptor.Marshaller<InputStream> {
  private MessageBytes() {}

  public static ServerServiceDefinition of(ServerServiceDefinition service) {
    return ServerInterceptors.useMarshalledMessages(service, new MessageBytes());
  }

  @Override
  public InputStream stream(InputStream message) {
    return message;
  }

  @Override
  public InputStream parse(InputStream message) {
    return message;
  }
}
