package dev.palisade.kv.server.config;

import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.server.config.GivenSettings.Given;
import dev.palisade.kv.server.config.SettingType.Text;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Decides which path a setting means. No shell has expanded it, and a node that mistakes its folder
 * starts empty under its old id.
 *
 * <p>A stored data folder may have quotes, a comment or {@code ~} in its name, if 0.1.0 made it.
 *
 * @param home the folder for {@code ~}
 */
record GivenPaths(String home) {
  /** Another user's home, a variable, or a quote that is unpaired or typographic. */
  private static final Pattern UNEXPANDED =
      Pattern.compile("^[~$#\"'`\\p{Pi}\\p{Pf}„]|/\\$[A-Za-z_]|\\$[{(]|\"$");

  static GivenPaths of(Map<String, String> environment) {
    String home = environment.getOrDefault("HOME", "");
    return new GivenPaths(home.isEmpty() ? System.getProperty("user.home", "") : home);
  }

  /** Whether the setting with this name is a folder. */
  private static boolean isFolder(String name) {
    return ConfigKey.named(name) instanceof ConfigKey key && key.type().values() == Text.FOLDER;
  }

  /**
   * The value with the path that it means; other values as they are.
   *
   * @throws IllegalArgumentException if it is unclear which path that is
   */
  Given resolve(ConfigKey key, Given given) {
    if (key == ConfigKey.FENCE_COMMAND) {
      return command(given);
    }
    if (key.type().values() == Text.FILE) {
      return new Given(expanded(given.value().strip()), given.source());
    }
    return isFolder(key.key()) ? new Given(folder(key, given), given.source()) : given;
  }

  private Given command(Given given) {
    String command = expanded(given.value().strip());
    if (command.contains(" ") && new File(command).isFile()) {
      throw wrong(
          ConfigKey.FENCE_COMMAND,
          given,
          "is a program with a space in its path, but spaces separate arguments, also in quotes;"
              + " name a link to it");
    }
    return new Given(command, given.source());
  }

  private String folder(ConfigKey key, Given given) {
    String literal = given.literal().trim();
    String meant = expanded(given.value().trim());
    if (key == ConfigKey.DATA && !meant.equals(literal) && !literal.isEmpty() && hasLog(literal)) {
      throw wrong(
          key,
          given,
          "means the folder '%s', but '%s' holds a log; write the full path of the folder that this node ran on last in quotes, or move the other away"
              .formatted(meant, new File(literal).getAbsolutePath()));
    }
    if (key == ConfigKey.DATA && meant.isEmpty() && !literal.isEmpty()) {
      throw wrong(key, given, "names no folder; write its full path");
    }
    if (UNEXPANDED.matcher(meant).find() && !new File(meant).isDirectory()) {
      throw wrong(
          key,
          given,
          "has a variable, a ~ or a quote that would become part of the folder's name; write the"
              + " full path, or create the folder if that is its name");
    }
    return meant;
  }

  private String expanded(String path) {
    boolean isAtHome = path.equals("~") || path.startsWith("~/");
    // The JVM calls the home of an unknown user "?".
    return isAtHome && new File(home).isAbsolute() ? home + path.substring(1) : path;
  }

  private static IllegalArgumentException wrong(ConfigKey key, Given given, String why) {
    return new InvalidSettingException(
        key, why, "%s '%s' (%s) %s".formatted(key.key(), given.literal(), given.source(), why));
  }

  private static boolean hasLog(String folder) {
    try {
      return Files.isDirectory(new DataFolder(Path.of(folder)).log());
    } catch (InvalidPathException noFolder) {
      return false;
    }
  }
}
