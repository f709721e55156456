package dev.palisade.client;

import dev.palisade.proto.kv.KvGrpc;
import io.grpc.CallOptions;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.nio.NioIoHandler;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Explains a failure that comes from the application's versions of Protobuf, gRPC or Netty. It
 * refuses no version that works.
 */
final class Libraries {
  private static final Pattern JAR =
      Pattern.compile(
          "/(?:protobuf-java|(?:grpc|netty)-[a-z2-]+?)-(\\d+\\.\\d+\\.\\d+)[^/]*\\.jar");

  private static final Comparator<String> OLDEST_FIRST =
      Comparator.comparing(Libraries::numbers, Arrays::compare);

  /**
   * @param newType only recent versions have it
   * @param types every version has them, each in another jar
   */
  private record Library(String name, String least, String newType, List<String> types) {
    /** An application in one jar no longer tells the version. */
    Optional<String> flaw() {
      Optional<String> version = types.stream().flatMap(Libraries::versionOf).min(OLDEST_FIRST);
      boolean isOld =
          version.map(it -> OLDEST_FIRST.compare(it, least) < 0).orElse(load(newType).isEmpty());
      String found = version.orElse("an older one");
      return isOld ? Optional.of(need() + " or newer, but finds " + found) : Optional.empty();
    }

    String need() {
      return name + " " + least;
    }
  }

  /** The versions are those of docs/build/client.md. */
  private static final class Known {
    static final List<Library> ALL =
        List.of(
            new Library(
                "Protobuf",
                "4.34.2",
                "com.google.protobuf.GeneratedFile",
                List.of("com.google.protobuf.ByteString")),
            new Library(
                "gRPC",
                "1.80.0",
                "io.grpc.stub.BlockingClientCall",
                List.of(
                    "io.grpc.Status",
                    "io.grpc.internal.GrpcUtil",
                    "io.grpc.stub.AbstractStub",
                    "io.grpc.netty.NegotiationType")),
            new Library(
                "Netty",
                "4.2.7",
                "io.netty.channel.IoHandler",
                List.of(
                    "io.netty.util.Version",
                    "io.netty.buffer.ByteBuf",
                    "io.netty.channel.Channel",
                    "io.netty.handler.ssl.ClientAuth",
                    "io.netty.handler.codec.http2.Http2Error")));
  }

  /** Apart, so that {@link Libraries} itself loads whatever is missing. */
  private static final class Trial {
    static void useEach() {
      var unusedMessages = KvGrpc.getExecuteMethod();
      var unusedOptions = CallOptions.DEFAULT.withOnReadyThreshold(1);
      var unusedSockets = NioIoHandler.newFactory();
      var unusedChannels = NettyChannelBuilder.forTarget("dns:///localhost:1");
    }
  }

  private Libraries() {}

  /**
   * Fails on the caller's thread where the client's own thread would fail later.
   *
   * @throws IllegalStateException if a library is missing or too old
   */
  static void requireUsable() {
    keepOwnNettyOutOfTheJdk();
    try {
      Trial.useEach();
    } catch (LinkageError failure) {
      throw new IllegalStateException(explain(failure), failure);
    }
  }

  /**
   * Netty registers with the flight recorder, which then keeps an undeployed application in memory.
   * The build of the standalone client renames this property with its copy of Netty. The
   * application's own Netty is not ours to configure.
   */
  private static void keepOwnNettyOutOfTheJdk() {
    String property = "io.netty.jfr.enabled";
    if (!property.startsWith("io.")) {
      System.getProperties().putIfAbsent(property, "false");
    }
  }

  /** Which library is too old, and the way out. */
  static String explain(LinkageError failure) {
    // The client is an automatic module, for which Java resolves none of Netty's explicit ones.
    if (Libraries.class.getModule().isNamed() && load("io.netty.channel.Channel").isEmpty()) {
      return "Palisade's client cannot see Netty's modules; start Java with --add-modules ALL-MODULE-PATH, or depend on palisade-client-standalone";
    }
    List<String> flaws = Known.ALL.stream().flatMap(each -> each.flaw().stream()).toList();
    String needs =
        flaws.isEmpty()
            ? String.join(", ", Known.ALL.stream().map(Library::need).toList())
                + " or newer, but fails with "
                + failure
            : String.join(", and ", flaws);
    return "Palisade's client needs "
        + needs
        + "; raise the application's version, or depend on palisade-client-standalone, which has its own copies";
  }

  private static Optional<Class<?>> load(String type) {
    try {
      return Optional.of(Class.forName(type, false, Libraries.class.getClassLoader()));
    } catch (ClassNotFoundException | LinkageError missing) {
      return Optional.empty();
    }
  }

  /** From the name of its jar: these libraries have no other common way to tell it. */
  private static Stream<String> versionOf(String type) {
    return load(type)
        .map(found -> found.getProtectionDomain().getCodeSource())
        .map(CodeSource::getLocation)
        .stream()
        .flatMap(jar -> JAR.matcher(jar.toString()).results())
        .map(name -> name.group(1));
  }

  private static int[] numbers(String version) {
    return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
  }
}
