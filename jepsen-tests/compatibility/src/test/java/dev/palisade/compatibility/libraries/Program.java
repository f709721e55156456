package dev.palisade.compatibility.libraries;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One case of a compiled program: a public static method. */
record Program(String release, Method method) {
  String name() {
    return method.getDeclaringClass().getName() + "." + method.getName();
  }

  /** Runs it on this thread, and returns what it threw. */
  Optional<Throwable> run(Node node) throws ReflectiveOperationException {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(method.getDeclaringClass().getClassLoader());
    try {
      List<Object> arguments = new ArrayList<>();
      // With the libraries of another checkout, the program has its own copy of the class.
      for (Class<?> type : method.getParameterTypes()) {
        arguments.add(
            type.getConstructor(String.class, Path.class)
                .newInstance(node.endpoint(), node.folder()));
      }
      method.invoke(null, arguments.toArray());
      return Optional.empty();
    } catch (InvocationTargetException failure) {
      return Optional.of(failure.getCause());
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }
}
