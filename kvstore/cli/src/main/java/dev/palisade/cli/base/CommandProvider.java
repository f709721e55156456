package dev.palisade.cli.base;

import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Adds commands from another module to {@code palisade}, which finds the provider with {@link
 * java.util.ServiceLoader}. So the command offers the tools that test the store without depending
 * on them.
 */
public interface CommandProvider {
  /** Makers of top-level commands, by name. */
  default Map<String, Function<GlobalOptions, Object>> commands() {
    return Map.of();
  }

  /** New commands below {@code palisade bench}. */
  default List<Object> benchmarks(GlobalOptions options) {
    return List.of();
  }

  /** New commands below {@code palisade demo}. */
  default List<Object> demos(GlobalOptions options) {
    return List.of();
  }
}
