package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which method a stack blames. Each stack begins with its innermost frame. */
final class CallbackStackTest {
  private static final String WATCH = "dev.palisade.client.CallbackWatch.run";

  private static Optional<String> callbackIn(String... methods) {
    return new CallbackStack(
            Arrays.stream(methods).map(CallbackStackTest::frame).toArray(StackTraceElement[]::new))
        .callback();
  }

  private static StackTraceElement frame(String method) {
    int dot = method.lastIndexOf('.');
    return new StackTraceElement(method.substring(0, dot), method.substring(dot + 1), null, -1);
  }

  @Test
  void theOutermostMethodOfTheApplicationIsTheCallback() {
    assertThat(
            callbackIn(
                "java.net.Socket.connect",
                "org.postgresql.Driver.connect",
                "example.Orders.save",
                "example.Orders$$Lambda/0x01.accept",
                "java.util.concurrent.CompletableFuture.complete",
                "dev.palisade.client.Nodes$Answer.onNext",
                "io.grpc.stub.ClientCalls$StreamObserverToCallListenerAdapter.onMessage",
                WATCH,
                "example.Pool.work"))
        .contains("example.Orders.save");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "dev.palisade.shaded."})
  void theClientAndItsLibrariesAreNoCallback(String moved) {
    assertThat(
            callbackIn(
                moved + "com.google.protobuf.Descriptors$FileDescriptor.buildFrom",
                "dev.palisade.proto.kv.Error.getDescriptorForType",
                moved + "com.google.protobuf.Any.is",
                "dev.palisade.client.NodeCall.failed",
                moved + "io.grpc.ForwardingClientCallListener.onClose",
                WATCH))
        .isEmpty();
  }

  @Test
  void aClassLoaderOfTheApplicationIsNoCallback() {
    String reads = "example.NestedJars.read";
    String client = "dev.palisade.client.NodeCall.failed";

    assertThat(callbackIn(reads, "example.WebLoader.loadClass", client, WATCH)).isEmpty();
    assertThat(callbackIn(reads, "java.lang.ClassLoader.getResources", client, WATCH)).isEmpty();
  }

  @Test
  void aCallbackThatLoadsClassesIsStillNamed() {
    assertThat(callbackIn("example.WebLoader.loadClass", "example.Orders.save", WATCH))
        .contains("example.Orders.save");
  }

  @Test
  void aCallbackThatCallsTheClientIsStillNamed() {
    assertThat(callbackIn(WATCH, "dev.palisade.client.Watch.subscribe", "example.A.run", WATCH))
        .contains("example.A.run");
  }

  @Test
  void aThreadThatHasLeftTheCallbackBlamesNobody() {
    assertThat(callbackIn("example.Pool.work", "java.lang.Thread.run")).isEmpty();
  }
}
