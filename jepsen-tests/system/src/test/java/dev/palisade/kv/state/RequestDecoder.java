package dev.palisade.kv.state;

import dev.palisade.fuzz.Decoder;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Decodes the payload of a log entry. Whatever is in the log, every replica applies it: the state
 * machine answers, and its hash stays that of its rows.
 */
public final class RequestDecoder implements Decoder {
  private static final PreparedState PREPARED = new PreparedState();

  @Override
  public boolean accepts(byte[] input) {
    KvStateMachine machine = PREPARED.copy();
    Outcome outcome = PreparedState.apply(machine, ByteBuffer.wrap(input).asReadOnlyBuffer());
    Decoder.check(
        Arrays.equals(machine.stateHash(), machine.recomputeHash()),
        "the hash of the state is that of its rows, after " + outcome);
    Request request;
    try {
      request = RequestCodec.decode(ByteBuffer.wrap(input));
    } catch (MalformedPayloadException refused) {
      Decoder.check(outcome instanceof Outcome.Invalid, "a malformed request is refused");
      return false;
    }
    ByteBuffer encoded = RequestCodec.encode(request);
    Decoder.check(encoded.remaining() <= input.length, "the encoding is the shortest one");
    Decoder.check(
        RequestCodec.encode(RequestCodec.decode(encoded)).equals(encoded),
        "a request is decoded as it was: " + request);
    return true;
  }

  @Override
  public List<byte[]> examples() {
    return PREPARED.requests().stream().map(each -> RequestCodec.encode(each).array()).toList();
  }
}
