package dev.palisade.cli.top;

import com.google.protobuf.ByteString;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.Json;
import dev.palisade.proto.kv.ClientName;

/** Shows what clients have chosen, so that none of it can steer a terminal. */
final class ClientText {
  private ClientText() {}

  static String of(ByteString bytes) {
    return bytes.isEmpty() ? "-" : BytesText.ESCAPED.show(bytes.toByteArray());
  }

  /** The user and the address. */
  static String of(ClientName client) {
    return (client.getUser().isEmpty() ? "" : of(client.getUserBytes()) + "@")
        + of(client.getAddressBytes());
  }

  static Json json(ClientName client) {
    return Json.object()
        .put("user", client.getUser())
        .put("address", client.getAddress())
        .put("library", client.getLibrary());
  }

  static String ago(long millis) {
    long seconds = Math.max(0, millis / 1_000);
    return (seconds < 120
            ? seconds + " s"
            : seconds < 7_200 ? seconds / 60 + " min" : seconds / 3_600 + " h")
        + " ago";
  }
}
