package dev.palisade.client;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where a thread is while a {@link CallbackWatch} waits for it. That may be code of the client: on
 * an overloaded machine, loading its classes takes seconds. Immutable.
 */
final class CallbackStack {
  /** The JDK, the client and its libraries, also if a build has moved their packages. */
  private static final Pattern NOT_THE_APPLICATION =
      Pattern.compile(
          "(java|javax|jdk|sun)\\..*|.*\\$\\$Lambda.*|(.*\\.)?"
              + "(dev\\.palisade\\.(client|proto)|io\\.(grpc|netty|perfmark)"
              + "|com\\.google\\.(protobuf|rpc|common))\\..*");

  private final StackTraceElement[] frames;

  /** Takes the innermost frame first, as a thread gives them. */
  CallbackStack(StackTraceElement[] frames) {
    this.frames = frames.clone();
  }

  static CallbackStack of(Thread thread) {
    return new CallbackStack(thread.getStackTrace());
  }

  /**
   * The outermost method of the application that the client has called. A reference to a method of
   * the JDK, such as {@code System.out::println}, leaves none on the stack.
   */
  Optional<String> callback() {
    String found = null;
    for (StackTraceElement frame : frames) {
      String type = frame.getClassName();
      if (found != null && type.equals(CallbackWatch.class.getName())) {
        return Optional.of(found);
      }
      if (type.equals(ClassLoader.class.getName()) || frame.getMethodName().equals("loadClass")) {
        found = null; // Do not blame the application's class loader.
      } else if (!NOT_THE_APPLICATION.matcher(type).matches()) {
        found = type + "." + frame.getMethodName();
      }
    }
    return Optional.empty();
  }

  /** The frames, for the log. */
  Throwable evidence() {
    Throwable where = new Throwable("where the thread is");
    where.setStackTrace(frames);
    return where;
  }
}
