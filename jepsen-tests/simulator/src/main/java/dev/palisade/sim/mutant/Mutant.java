package dev.palisade.sim.mutant;

import dev.palisade.sim.Scenario;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.world.Pins;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * One deliberate defect. A resource next to this class describes it as text:
 *
 * <pre>
 *   # The mechanism that the mutant removes.
 *   seed 17
 *   profile membership
 *   set pace-millis=0,detectors=0
 *   in dev/palisade/raft/core/Leader.java
 *   &lt;&lt;&lt;&lt;
 *   lines that occur exactly once in the file
 *   ====
 *   lines that replace them
 *   &gt;&gt;&gt;&gt;
 * </pre>
 *
 * @param name describes the defect
 * @param mechanism describes the correct behaviour and its source
 * @param seed a seed that reveals the defect, or did before the sources changed; 0 if none is known
 * @param profile the faults that reveal it; {@link Profile#EVERYTHING} unless the text names
 *     another
 * @param pins the settings that it needs; the seed draws the others
 * @param edits the edits in order; several may concern one file
 */
public record Mutant(
    String name, String mechanism, long seed, Profile profile, Pins pins, List<Edit> edits) {
  /** A mutant that needs no particular faults or settings. */
  public Mutant(String name, String mechanism, long seed, List<Edit> edits) {
    this(name, mechanism, seed, Profile.EVERYTHING, Pins.NONE, edits);
  }

  /** The run of any seed with the mutant's profile and settings, unless a pin overrides one. */
  public Scenario scenario(long tried, Pins overrides) {
    return Scenario.of(tried, profile, pins.and(overrides));
  }

  /** An edit of one source file. */
  public record Edit(String file, String before, String after) {
    /**
     * Returns the changed source.
     *
     * @param mutant the name of the mutant, for the message
     * @throws IllegalStateException if the lines do not occur exactly once
     */
    public String applyTo(String source, String mutant) {
      int at = source.indexOf(before);
      if (at < 0 || source.indexOf(before, at + 1) >= 0) {
        throw new IllegalStateException(
            "mutant "
                + mutant
                + " looks for lines that do not occur exactly once in "
                + file
                + ":\n"
                + before
                + "\nRewrite the mutant to fit the current source.");
      }
      return source.substring(0, at) + after + source.substring(at + before.length());
    }
  }

  /** All mutants, in the order of the registry. */
  public static List<Mutant> all() {
    return text("/dev/palisade/sim/mutant/registry.txt")
        .lines()
        .map(name -> parse(name, text("/dev/palisade/sim/mutant/" + name + ".txt")))
        .toList();
  }

  /**
   * The changed source files.
   *
   * @throws IllegalStateException if an edit no longer fits its source
   */
  public TreeMap<String, String> sources() {
    TreeMap<String, String> sources = new TreeMap<>();
    for (Edit edit : edits) {
      String source =
          sources.containsKey(edit.file)
              ? sources.get(edit.file)
              : text("/dev/palisade/sim/sources/" + edit.file);
      sources.put(edit.file, edit.applyTo(source, name));
    }
    return sources;
  }

  /**
   * Parses the text form.
   *
   * @throws IllegalStateException if the text describes no mechanism or has no edits
   */
  public static Mutant parse(String name, String text) {
    String mechanism = "";
    List<Edit> edits = new ArrayList<>();
    String file = "";
    long seed = 1;
    Profile profile = Profile.EVERYTHING;
    Pins pins = Pins.NONE;
    StringBuilder before = new StringBuilder();
    StringBuilder after = new StringBuilder();
    StringBuilder part = null;
    for (String line : text.lines().toList()) {
      if (part == null && line.startsWith("# ")) {
        mechanism = line.substring(2);
      } else if (part == null && line.startsWith("seed ")) {
        seed = Long.parseLong(line.substring(5));
      } else if (part == null && line.startsWith("profile ")) {
        profile = Profile.named(line.substring(8));
      } else if (part == null && line.startsWith("set ")) {
        pins = pins.and(Pins.parse(line.substring(4)));
      } else if (part == null && line.startsWith("in ")) {
        file = line.substring(3);
      } else if (line.equals("<<<<")) {
        before.setLength(0);
        part = before;
      } else if (line.equals("====")) {
        after.setLength(0);
        part = after;
      } else if (line.equals(">>>>")) {
        edits.add(new Edit(file, withoutEnd(before), withoutEnd(after)));
        part = null;
      } else if (part != null) {
        part.append(line).append('\n');
      }
    }
    if (mechanism.isEmpty() || edits.isEmpty()) {
      throw new IllegalStateException("mutant " + name + " names no mechanism or changes nothing");
    }
    return new Mutant(name, mechanism, seed, profile, pins, List.copyOf(edits));
  }

  private static String withoutEnd(StringBuilder lines) {
    return lines.isEmpty() ? "" : lines.substring(0, lines.length() - 1);
  }

  private static String text(String resource) {
    try (InputStream in = Mutant.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException("no resource " + resource);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
