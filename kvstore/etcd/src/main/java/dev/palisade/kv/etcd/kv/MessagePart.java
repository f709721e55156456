package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.StateView;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive bytes of a {@link MessageFromView}. All parts are measured in their order, and then
 * read in their order, each in short steps on the same view. One thread at a time.
 */
public interface MessagePart {
  /**
   * Measures some more; returns whether it has finished.
   *
   * @throws StatusRuntimeException to refuse the call
   */
  boolean measure(StateView view);

  /** The bytes that it has found in the view so far. */
  long foundBytes();

  /** Its size, once all parts are measured. */
  default long length() {
    return foundBytes();
  }

  /** Its next bytes, of which there may be none yet. */
  ByteString read(StateView view);

  /** A few bytes that are known once all parts are measured. */
  static MessagePart of(Supplier<ByteString> source) {
    return new MessagePart() {
      private @Nullable ByteString bytes;

      @Override
      public boolean measure(StateView view) {
        return true;
      }

      @Override
      public long foundBytes() {
        return 0;
      }

      @Override
      public long length() {
        return bytes().size();
      }

      @Override
      public ByteString read(StateView view) {
        return bytes();
      }

      private ByteString bytes() {
        bytes = bytes == null ? source.get() : bytes;
        return bytes;
      }
    };
  }

  static long lengthOf(List<MessagePart> parts) {
    return parts.stream().mapToLong(MessagePart::length).sum();
  }
}
