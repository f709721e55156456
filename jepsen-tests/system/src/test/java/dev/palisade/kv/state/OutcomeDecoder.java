package dev.palisade.kv.state;

import dev.palisade.fuzz.Decoder;
import dev.palisade.kv.state.codec.OutcomeCodec;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.Outcome;
import java.util.Arrays;
import java.util.List;

/** Decodes an answer that a session keeps. */
public final class OutcomeDecoder implements Decoder {
  @Override
  public boolean accepts(byte[] input) {
    Outcome outcome;
    try {
      outcome = OutcomeCodec.decode(input);
    } catch (MalformedPayloadException refused) {
      return false;
    }
    byte[] encoded = OutcomeCodec.encode(outcome);
    Decoder.check(encoded.length <= input.length, "the encoding is the shortest one");
    Decoder.check(
        Arrays.equals(OutcomeCodec.encode(OutcomeCodec.decode(encoded)), encoded),
        "an outcome is decoded as it was: " + outcome);
    return true;
  }

  @Override
  public List<byte[]> examples() {
    return new PreparedState().outcomes().stream().map(OutcomeCodec::encode).toList();
  }
}
