package dev.palisade.cli.sim;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.mutant.Mutant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options that the subcommands of {@code sim} share. */
final class SimOptions {
  @Option(
      names = "--profile",
      paramLabel = "PROFILE",
      defaultValue = "everything",
      converter = ProfileName.class,
      description =
          "Which faults occur: calm, network, membership, installer (members come and go by name"
              + " and URL), lost-disks (the cluster replaces members), old-copies (folders go back in time), disk, clocks, gray (nodes fail"
              + " partially), storm (more load than the cluster can handle) or everything. Or what"
              + " clients do during the faults: watches (they watch changes), leases (they take"
              + " leases and locks), holders (they keep leases on machines that pause and sleep),"
              + " views (they keep local copies through compactions and restores),"
              + " transactions (they nest transactions, sort ranges and choose lease ids),"
              + " applications (they use the Java client's locks and elections on such machines),"
              + " ordinary-life (they come, idle and vanish, and pass small limits many times),"
              + " etcd (they use etcd's API beside the native one), etcd-operations (the same with"
              + " roles, restores and an upgrade),"
              + " founding (nodes get their ids from each other),"
              + " rollback (they take tokens while all folders go back in time),"
              + " lasting (they must be served while bad conditions last),"
              + " memory (a crowd of them fills small nodes with slow disks),"
              + " forwarding (they stay on one node, whichever leads) or"
              + " endurance (they keep thousands of leases for about an hour) (default:"
              + " ${DEFAULT-VALUE}).")
  private Profile profile = Profile.EVERYTHING;

  @Option(
      names = "--from",
      paramLabel = "S",
      defaultValue = "1",
      description = "The first seed (default: ${DEFAULT-VALUE}).")
  private long from = 1;

  @Option(names = "--json", description = "The same as -o json.")
  private boolean json;

  Profile profile() {
    return profile;
  }

  long from() {
    return from;
  }

  boolean json() {
    return json;
  }

  static void atLeast(String option, long value, long least) {
    if (value < least) {
      throw new IllegalArgumentException(option + " is " + value + "; expected at least " + least);
    }
  }

  /** All mutants. The archive of a release has neither their sources nor a compiler. */
  static List<Mutant> mutants() {
    if (ToolProvider.getSystemJavaCompiler() == null) {
      throw new CommandFailed(
          ExitCode.ERROR,
          "mutants are compiled from the sources of Palisade, which needs a checkout and a JDK;"
              + " run ./scripts/palisade in the repository");
    }
    return Mutant.all();
  }

  /** The mutant of this name. */
  static Mutant mutant(String name) {
    return mutants().stream()
        .filter(mutant -> mutant.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown mutant '"
                        + name
                        + "'; expected one of "
                        + Mutant.all().stream()
                            .map(Mutant::name)
                            .collect(Collectors.joining(", "))));
  }

  /** Reads a profile's name, in any case. */
  static final class ProfileName implements ITypeConverter<Profile> {
    @Override
    public Profile convert(String name) {
      try {
        return Profile.named(name);
      } catch (IllegalArgumentException _) {
        throw new TypeConversionException(
            "invalid profile '"
                + name
                + "'; expected one of "
                + Stream.of(Profile.values())
                    .map(Profile::toString)
                    .collect(Collectors.joining(", ")));
      }
    }
  }
}
