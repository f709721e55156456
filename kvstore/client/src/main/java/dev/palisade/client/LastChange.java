package dev.palisade.client;

import dev.palisade.proto.kv.GetResponse;
import java.util.Optional;

/** The last write or deletion of a key up to some moment. Immutable. */
public final class LastChange {
  private final GetResponse response;

  LastChange(GetResponse response) {
    this.response = response;
  }

  /**
   * The version that it made. A deletion has version 0, with its own revision and time. Empty if
   * the key did not exist until then, or its deletion is compacted.
   */
  public Optional<KeyValue> kv() {
    return WireResults.get(response).kv();
  }

  /** The answer of the node, as the gRPC API defines it. */
  public GetResponse message() {
    return response;
  }
}
