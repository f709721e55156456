package dev.palisade.checker.format;

import dev.palisade.checker.history.History;
import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.history.Op;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The text of a file in UTF-8 or UTF-16, decompressed if it is gzip. On Windows, Jepsen writes the
 * messages of errors in a code page. So bytes that are not UTF-8 may stand where nothing is judged.
 *
 * @param refusal names the first such byte; null if there is none
 */
record FileText(String text, @Nullable MalformedHistoryException refusal) {
  /** What the text has in place of such bytes. */
  private static final char REPLACEMENT = '\ufffd';

  private static final byte[] GZIP = {0x1f, (byte) 0x8b};

  /**
   * Reads the text.
   *
   * @throws MalformedHistoryException if it is damaged
   */
  static FileText of(byte[] bytes) throws IOException {
    boolean isGzip = Arrays.equals(Arrays.copyOf(bytes, GZIP.length), GZIP);
    return decode(isGzip ? gunzip(bytes) : bytes);
  }

  /**
   * Reads the history in the text.
   *
   * @throws MalformedHistoryException if there is none, or if a part that counts is not UTF-8
   */
  History history(Function<String, History> parser) {
    if (refusal == null) {
      return parser.apply(text);
    }
    History history;
    try {
      history = parser.apply(text);
    } catch (MalformedHistoryException e) {
      throw new MalformedHistoryException(
          refusal.line(), refusal.reason() + "; also " + e.getMessage());
    }
    if (history.size() == 0) {
      throw refusal;
    }
    for (int at = 0; at < history.size(); at++) {
      Op op = history.op(at);
      List<@Nullable Object> judged =
          Arrays.asList(
              history.processName(op.process()), op.f(), op.key(), op.value(), op.extra().keySet());
      if (judged.toString().indexOf(REPLACEMENT) >= 0) {
        throw new MalformedHistoryException(history.line(at), refusal.reason());
      }
    }
    return history;
  }

  private static byte[] gunzip(byte[] bytes) throws IOException {
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      return in.readAllBytes();
    } catch (EOFException | ZipException e) {
      throw new MalformedHistoryException(
          1, "the file is gzip, and cut short or damaged (" + e.getMessage() + ")");
    }
  }

  private static FileText decode(byte[] bytes) throws IOException {
    BOMInputStream in =
        BOMInputStream.builder()
            .setByteArray(bytes)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get();
    Charset charset = Charsets.toCharset(in.getBOMCharsetName(), StandardCharsets.UTF_8);
    String text = IOUtils.toString(in, charset);
    MalformedHistoryException refusal =
        text.indexOf(REPLACEMENT) < 0 ? null : firstError(bytes, charset);
    if (refusal != null
        && (!charset.equals(StandardCharsets.UTF_8)
            || text.charAt(text.length() - 1) == REPLACEMENT)) {
      throw refusal; // It is damaged, or cut short.
    }
    return new FileText(text, refusal);
  }

  private static @Nullable MalformedHistoryException firstError(byte[] bytes, Charset charset) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length + 1);
    if (!charset.newDecoder().decode(in, out, true).isError()) {
      return null;
    }
    int line = 1 + (int) out.flip().chars().filter(c -> c == '\n').count();
    return new MalformedHistoryException(
        line, "the file is not " + charset + " at byte " + in.position() + "; convert it");
  }
}
