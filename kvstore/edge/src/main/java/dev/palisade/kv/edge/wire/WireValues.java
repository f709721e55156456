package dev.palisade.kv.edge.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.FenceKind;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.LockMode;
import dev.palisade.proto.kv.Place;

/**
 * Converts the values that results, errors and watch events share to the wire format. Arrays are
 * wrapped, not copied.
 */
public final class WireValues {
  private WireValues() {}

  public static ByteString bytes(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  public static KeyValue.Builder pair(Outcome.KeyValue pair) {
    return KeyValue.newBuilder()
        .setKey(bytes(pair.key()))
        .setValue(bytes(pair.value()))
        .setCreateRevision(pair.createRevision())
        .setModRevision(pair.modRevision())
        .setVersion(pair.version())
        .setHlc(pair.hlc())
        .setLease(pair.lease());
  }

  public static FenceState.Builder fence(Outcome.FenceState state) {
    FenceState.Builder fence = FenceState.newBuilder();
    if (state.parent() != null) {
      fence.setParent(guard(state.parent()));
    }
    return fence
        .setFence(state.fence())
        .setKind(
            switch (state.kind()) {
              case MINTED -> FenceKind.MINTED;
              case EXTERNAL -> FenceKind.EXTERNAL;
            })
        .setCurrentToken(state.currentToken())
        .setHolder(state.holder())
        .setSinceHlc(state.sinceHlc())
        .setReleased(state.released());
  }

  static Guard.Builder guard(Command.Guard token) {
    return Guard.newBuilder().setFence(token.fence()).setToken(token.token());
  }

  /** Without its position. */
  public static Place.Builder place(dev.palisade.kv.state.lock.Place place) {
    return Place.newBuilder()
        .setTicket(place.ticket())
        .setToken(place.token())
        .setLease(place.lease())
        .setHolder(place.holder())
        .setMode(
            switch (place.share().mode()) {
              case EXCLUSIVE -> LockMode.EXCLUSIVE;
              case SHARED -> LockMode.SHARED;
              case PERMITS -> LockMode.PERMITS;
            })
        .setPermits(place.share().permits());
  }
}
