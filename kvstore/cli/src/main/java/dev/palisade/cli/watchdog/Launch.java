package dev.palisade.cli.watchdog;

import java.util.ArrayList;
import java.util.List;

/**
 * How the watchdog starts the command. Strings have one character for each byte.
 *
 * @param folder where it runs; empty for the folder of the watchdog
 * @param umask negative for that of the watchdog
 * @param ignored the signals that it ignores; bit 0 is signal 1
 * @param blocked the signals that it blocks
 * @param words the command and its arguments
 * @param environment each variable as NAME=VALUE
 */
record Launch(
    String folder,
    int umask,
    long ignored,
    long blocked,
    List<String> words,
    List<String> environment) {
  private static final int FIRST_WORD = 6;

  List<String> toMessage() {
    List<String> message =
        new ArrayList<>(
            List.of("start", folder, "" + umask, "" + ignored, "" + blocked, "" + words.size()));
    message.addAll(words);
    message.addAll(environment);
    return message;
  }

  static Launch of(List<String> message) {
    int firstVariable = FIRST_WORD + Integer.parseInt(message.get(5));
    return new Launch(
        message.get(1),
        Integer.parseInt(message.get(2)),
        Long.parseLong(message.get(3)),
        Long.parseLong(message.get(4)),
        message.subList(FIRST_WORD, firstVariable),
        message.subList(firstVariable, message.size()));
  }
}
