package dev.palisade.kv.etcd.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import java.io.InputStream;
import java.util.Objects;

/**
 * A method that the gateway can call.
 *
 * @param typed converts its messages to bytes and back, which protobuf does without a copy
 * @param guarded the method behind the guards of the port, which pass messages as bytes
 */
record Route(
    MethodDescriptor<Message, Message> typed,
    ServerMethodDefinition<InputStream, InputStream> guarded) {
  @SuppressWarnings("unchecked") // All messages of etcd's API are those of protobuf.
  static Route of(ServerMethodDefinition<?, ?> plain, ServerMethodDefinition<?, ?> guarded) {
    return new Route(
        (MethodDescriptor<Message, Message>) plain.getMethodDescriptor(),
        (ServerMethodDefinition<InputStream, InputStream>) guarded);
  }

  /** A request without fields. */
  Message requestType() {
    return Objects.requireNonNull(
        ((MethodDescriptor.PrototypeMarshaller<Message>) typed.getRequestMarshaller())
            .getMessagePrototype());
  }

  Descriptor answerType() {
    return Objects.requireNonNull(
            ((MethodDescriptor.PrototypeMarshaller<Message>) typed.getResponseMarshaller())
                .getMessagePrototype())
        .getDescriptorForType();
  }

  boolean takesOneRequest() {
    return typed.getType().clientSendsOneMessage();
  }

  boolean givesOneAnswer() {
    return typed.getType().serverSendsOneMessage();
  }
}
