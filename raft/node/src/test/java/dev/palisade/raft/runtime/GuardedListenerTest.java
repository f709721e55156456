package dev.palisade.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.palisade.raft.replica.spi.ReplicaListener;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GuardedListenerTest {
  @Test
  void everythingThatAListenerCanHearIsPassedOn() throws Exception {
    List<String> heard = new ArrayList<>();
    List<String> told = callEveryMethod(new GuardedListener(listener(heard::add), _ -> {}));
    assertThat(heard).isEqualTo(told).contains("lossDetected");
  }

  @Test
  void whatAListenerOrALinkThrowsEndsNoActor() {
    GuardedListener relay =
        new GuardedListener(
            listener(
                method -> {
                  throw new IllegalStateException(method);
                }),
            _ -> {
              throw new IllegalArgumentException("no such address");
            });
    assertThatCode(() -> callEveryMethod(relay)).doesNotThrowAnyException();
  }

  private static ReplicaListener listener(Consumer<String> methodNames) {
    return (ReplicaListener)
        Proxy.newProxyInstance(
            ReplicaListener.class.getClassLoader(),
            new Class<?>[] {ReplicaListener.class},
            (_, method, _) -> {
              methodNames.accept(method.getName());
              return null;
            });
  }

  /** Returns their names. */
  private static List<String> callEveryMethod(ReplicaListener listener) throws Exception {
    List<String> names = new ArrayList<>();
    for (Method method : ReplicaListener.class.getMethods()) {
      @Nullable Object[] arguments = new @Nullable Object[method.getParameterCount()];
      for (int i = 0; i < arguments.length; i++) {
        Class<?> type = method.getParameterTypes()[i];
        arguments[i] = type == long.class ? (Object) 1L : type == boolean.class ? true : null;
      }
      method.invoke(listener, arguments);
      names.add(method.getName());
    }
    return names;
  }
}
