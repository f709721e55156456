package dev.palisade.cli.base;

/** Checks numbers of the command line. */
public final class OptionRange {
  private OptionRange() {}

  /**
   * Checks that the value of an option is within these bounds, both inclusive.
   *
   * @throws IllegalArgumentException naming the option, its value and the bounds
   */
  public static void check(String option, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          option + " is " + value + "; expected " + least + " to " + most);
    }
  }
}
