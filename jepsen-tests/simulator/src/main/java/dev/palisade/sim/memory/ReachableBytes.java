package dev.palisade.sim.memory;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the objects that some roots keep alive, by following their fields as a garbage collector
 * does. It asks no counter of the product. Sizes are those of a JVM with references of four bytes,
 * but computed here, so they are the same on every machine. Not thread-safe.
 */
public final class ReachableBytes {
  private static final int HEADER_BYTES = 12;
  private static final int ARRAY_HEADER_BYTES = 16;
  private static final int REFERENCE_BYTES = 4;

  // The JDK hides the fields of its classes.
  private static final int JDK_OBJECT_BYTES = 24;
  private static final int MAP_ENTRY_BYTES = 40;
  private static final int BUFFER_BYTES = 56;

  private record Layout(long bytes, List<Field> references) {}

  private static final ClassValue<Layout> LAYOUTS =
      new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
          return layoutOf(type);
        }
      };

  private final Predicate<Object> isOutside;
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final ArrayDeque<Object> open = new ArrayDeque<>();

  private ReachableBytes(Predicate<Object> isOutside) {
    this.isOutside = isOutside;
  }

  /**
   * Counts each object once.
   *
   * @param isOutside the objects at which the search ends, and which do not count
   */
  public static long of(List<?> roots, Predicate<Object> isOutside) {
    ReachableBytes search = new ReachableBytes(isOutside);
    roots.forEach(search::reach);
    long bytes = 0;
    while (!search.open.isEmpty()) {
      bytes += Math.ceilDiv(search.visit(search.open.removeLast()), 8) * 8;
    }
    return bytes;
  }

  private void reach(@Nullable Object object) {
    if (object != null
        && !(object instanceof Enum)
        && !isOutside.test(object)
        && seen.add(object)) {
      open.addLast(object);
    }
  }

  private long visit(Object object) {
    Class<?> type = object.getClass();
    if (type.isArray()) {
      if (object instanceof Object[] elements) {
        for (Object each : elements) {
          reach(each);
        }
      }
      return ARRAY_HEADER_BYTES + Array.getLength(object) * bytesOf(type.componentType());
    }
    if (type.getModule().isNamed()) {
      return JDK_OBJECT_BYTES + visitOfJdk(object);
    }
    Layout layout = LAYOUTS.get(type);
    for (Field field : layout.references()) {
      try {
        reach(field.get(object));
      } catch (IllegalAccessException e) {
        throw new IllegalStateException("cannot read " + field, e);
      }
    }
    return layout.bytes();
  }

  private long visitOfJdk(Object object) {
    switch (object) {
      case String text -> {
        return ARRAY_HEADER_BYTES + text.length();
      }
      case ByteBuffer buffer when buffer.hasArray() -> {
        reach(buffer.array());
        return BUFFER_BYTES - JDK_OBJECT_BYTES;
      }
      case ByteBuffer readOnly -> {
        return BUFFER_BYTES - JDK_OBJECT_BYTES + readOnly.capacity(); // It hides its array.
      }
      case Collection<?> all -> {
        all.forEach(this::reach);
        return (long) REFERENCE_BYTES * all.size();
      }
      case Map<?, ?> all -> {
        all.forEach(this::reachEntry);
        return (long) MAP_ENTRY_BYTES * all.size();
      }
      case AtomicReference<?> holder -> reach(holder.get());
      case Optional<?> holder -> holder.ifPresent(this::reach);
      default -> {}
    }
    return 0;
  }

  private void reachEntry(@Nullable Object key, @Nullable Object value) {
    reach(key);
    reach(value);
  }

  private static Layout layoutOf(Class<?> type) {
    long bytes = HEADER_BYTES;
    List<Field> references = new ArrayList<>();
    for (Class<?> each = type;
        each != null && !each.getModule().isNamed();
        each = each.getSuperclass()) {
      for (Field field : each.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          bytes += bytesOf(field.getType());
          if (!field.getType().isPrimitive()) {
            field.setAccessible(true);
            references.add(field);
          }
        }
      }
    }
    return new Layout(bytes, List.copyOf(references));
  }

  private static long bytesOf(Class<?> type) {
    return switch (type.getName()) {
      case "byte", "boolean" -> 1;
      case "short", "char" -> 2;
      case "int", "float" -> 4;
      case "long", "double" -> 8;
      default -> REFERENCE_BYTES;
    };
  }
}
