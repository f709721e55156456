package dev.palisade.cli.etcd;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The addresses of this machine. */
final class OwnAddresses {
  private static final Path ROUTES = Path.of("/proc/net/route");
  private static final int METRIC_COLUMN = 6;
  private static final int MASK_COLUMN = 7;

  private OwnAddresses() {}

  /** Whether this name or address is one of them, or stands for all. */
  static boolean contain(String host) {
    try {
      InetAddress address = InetAddress.getByName(host);
      return address.isAnyLocalAddress()
          || address.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException unknown) {
      return false;
    }
  }

  /** The primary IPv4 address of the interface with the default route, if Linux has one. */
  static Optional<String> ofDefaultRoute() {
    try {
      Optional<String> name = defaultInterfaceIn(Files.readAllLines(ROUTES));
      NetworkInterface found = name.isEmpty() ? null : NetworkInterface.getByName(name.get());
      // Java lists the primary address last.
      return found == null
          ? Optional.empty()
          : found
              .inetAddresses()
              .filter(Inet4Address.class::isInstance)
              .reduce((_, later) -> later)
              .map(InetAddress::getHostAddress);
    } catch (IOException noTable) {
      return Optional.empty();
    }
  }

  static Optional<String> defaultInterfaceIn(List<String> routes) {
    return routes.stream()
        .map(line -> line.split("\\s+"))
        .filter(route -> route.length > MASK_COLUMN && route[MASK_COLUMN].equals("00000000"))
        .min(Comparator.comparingLong(route -> Long.parseLong(route[METRIC_COLUMN])))
        .map(route -> route[0]);
  }
}
