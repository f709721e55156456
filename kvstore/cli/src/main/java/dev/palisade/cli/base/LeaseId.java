package dev.palisade.cli.base;

import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.PalisadeClient;
import java.math.BigInteger;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The id of a lease as an argument: in decimal, or in hexadecimal as etcdctl prints it.
 *
 * @param inHexadecimal what else the text may mean; 0 if etcdctl cannot have printed it
 */
public record LeaseId(long number, long inHexadecimal) {
  public static final LeaseId NONE = new LeaseId(0, 0);

  public static final String HELP = "Id of the lease, in decimal or as etcdctl prints it.";

  /** etcdctl pads an id to 16 characters with zeros, which a decimal id never begins with. */
  private static final Pattern HEXADECIMAL =
      Pattern.compile("0\\d{15}|-0\\d{14}|-?0x\\p{XDigit}+|-?\\d*[a-fA-F]\\p{XDigit}*");

  private static final Pattern AMBIGUOUS = Pattern.compile("-?[1-7]\\d{15}|-[1-9]\\d{14}");

  /** Reads an argument. */
  public static final class Converter implements ITypeConverter<LeaseId> {
    @Override
    public LeaseId convert(String text) {
      try {
        if (HEXADECIMAL.matcher(text).matches()) {
          return new LeaseId(Long.parseLong(text.replace("0x", ""), 16), 0);
        }
        return new LeaseId(
            Long.parseLong(text), AMBIGUOUS.matcher(text).matches() ? Long.parseLong(text, 16) : 0);
      } catch (NumberFormatException e) {
        throw new TypeConversionException(
            "invalid lease id '%s'; expected one that 'palisade lease list' or etcdctl shows"
                .formatted(text));
      }
    }
  }

  @Override
  public String toString() {
    return Long.toString(number);
  }

  /** As etcdctl prints it. */
  public static String hexadecimal(long lease) {
    return "%016x".formatted(BigInteger.valueOf(lease));
  }

  /**
   * The id in this client's cluster.
   *
   * @throws CommandFailed if etcdctl prints the same digits for another lease
   */
  public long resolve(PalisadeClient client) {
    if (inHexadecimal != 0 && exists(inHexadecimal, client)) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "lease id %d is ambiguous; give %d if it is from etcdctl, or %s if it is decimal"
              .formatted(number, inHexadecimal, hexadecimal(number)));
    }
    return number;
  }

  /** An owner may revoke its lease without the right to look at leases. */
  private static boolean exists(long lease, PalisadeClient client) {
    try {
      return client.leases().state(lease).isPresent();
    } catch (AccessDeniedException hidden) {
      return false;
    }
  }
}
