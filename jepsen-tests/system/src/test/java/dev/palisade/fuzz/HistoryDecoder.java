package dev.palisade.fuzz;

import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.MalformedHistoryException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads histories. What was read is written, and that text gives the same events again. */
final class HistoryDecoder implements Decoder {
  private final HistoryFormat format;

  HistoryDecoder(HistoryFormat format) {
    this.format = format;
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    History history;
    try {
      history = format.read(new ByteArrayInputStream(input));
    } catch (MalformedHistoryException refused) {
      return false;
    }
    if (history.size() == 0) {
      return true;
    }
    HistoryFormat writer = format == HistoryFormat.ETCD ? HistoryFormat.EDN : format;
    String text = writer.write(history);
    History again = writer.parse(text);
    Decoder.check(writer.write(again).equals(text), "a written history is read as it was: " + text);
    // JSON has no names for some values, such as those that are not finite.
    boolean isExact = writer == HistoryFormat.EDN;
    Decoder.check(
        !isExact || events(history).equals(events(again)),
        "the events of a history do not change: " + text);
    return true;
  }

  private static List<Object> events(History history) {
    return IntStream.range(0, history.size()).<Object>mapToObj(history::op).toList();
  }

  @Override
  public List<byte[]> examples() {
    return switch (format) {
      case EDN, KV ->
          bytes(
              """
              {:process 0, :type :invoke, :f :write, :value 1, :time 12, :index 0}
              {:process 0, :type :ok, :f :write, :value 1, :time 15, :index 1}
              """,
              """
              [#jepsen.history.Op{:process :nemesis :type :info :f :kill :value nil}
               {:process 1 :type :invoke :f :txn :value [[:r "x" nil] [:append \\a 2/3]]} ; comment
               #_ignored [1 :fail :txn #{1.5M -0x1F 1e3 ##NaN} #inst "2026-01-01T00:00:00Z"]]
              """);
      case JSONL ->
          bytes(
              """
              {"process":0,"type":"invoke","f":"read","value":null,"index":0,"time":1}
              {"process":0,"type":"ok","f":"read","value":[1,2.5e3,"\\u00e9\\n",{"a":true}]}
              """);
      case ETCD ->
          bytes(
              """
              INFO  jepsen.util - 0\t:invoke\t:read\tnil
              INFO  jepsen.util - 0\t:ok\t:read\t3
              INFO  jepsen.util - 1\t:invoke\t:cas\t[3 4]
              INFO  jepsen.util - 1\t:info\t:cas\t:timed-out
              """);
    };
  }

  private static List<byte[]> bytes(String... texts) {
    return Stream.of(texts).map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
  }
}
