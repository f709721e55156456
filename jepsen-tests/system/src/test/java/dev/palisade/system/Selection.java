package dev.palisade.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Function;

/** The cases that a script asks a test to run. */
public final class Selection {
  private Selection() {}

  /**
   * Fails on an unknown name, because a case that did not run must not look as if it had passed.
   *
   * @param property holds {@code true} for all cases, or names, separated by commas
   */
  public static <T> List<T> of(String property, List<T> all, Function<T, String> name) {
    List<String> asked = List.of(System.getProperty(property, "").split(","));
    if (asked.contains("true")) {
      return all;
    }
    assertThat(asked).as("the names in %s", property).isSubsetOf(all.stream().map(name).toList());
    return all.stream().filter(each -> asked.contains(name.apply(each))).toList();
  }
}
