package dev.palisade.compatibility.stored;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Reads the fields of a request, an outcome or a row without the decoders under test. */
final class ByteFields {
  private final CodedInputStream input;

  ByteFields(ByteString bytes) {
    input = bytes.newCodedInput();
  }

  /** A varint, a code or a flag. */
  long number() {
    try {
      return input.readInt64();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Skips bytes or text, with their length. */
  void skipBytes() {
    try {
      input.readBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
