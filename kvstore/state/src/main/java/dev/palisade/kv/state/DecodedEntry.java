package dev.palisade.kv.state;

import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.state.keys.TouchedKeys;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The request in an entry, or why it is unreadable; an entry without a command has neither.
 *
 * @param request within its limits
 */
record DecodedEntry(@Nullable Request request, @Nullable Outcome unreadable) {
  private static final DecodedEntry NO_COMMAND = new DecodedEntry(null, null);

  static List<DecodedEntry> allOf(List<Entry> entries, RequestLimits sizes) {
    List<DecodedEntry> decoded = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      decoded.add(of(entry, sizes));
    }
    return decoded;
  }

  static DecodedEntry of(Entry entry, RequestLimits sizes) {
    if (entry.kind() != EntryKind.COMMAND) {
      return NO_COMMAND;
    }
    try {
      Request request = RequestCodec.decode(entry.payload(), sizes);
      Limits.Breach breach = Limits.check(request, sizes);
      return breach == null
          ? new DecodedEntry(request, null)
          : new DecodedEntry(null, new Outcome.Invalid(breach.message()));
    } catch (MalformedPayloadException malformed) {
      return new DecodedEntry(null, new Outcome.Invalid(malformed.getMessage()));
    }
  }

  boolean isCompaction() {
    return request != null && request.command() instanceof Command.Compact;
  }

  /** The single keys that these entries name and will look up; some may occur twice. */
  static List<byte[]> keysOf(List<DecodedEntry> entries) {
    List<byte[]> keys = new ArrayList<>(entries.size());
    for (DecodedEntry entry : entries) {
      if (entry.request != null) {
        TouchedKeys.addTo(keys, entry.request.command());
      }
    }
    return keys;
  }
}
