package dev.palisade.checker.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryFileTest {
  private static final String EDN =
      "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}";
  private static final String INVOKE =
      "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":1}";
  private static final String OK = INVOKE.replace("invoke", "ok");

  @Test
  void theContentShowsTheFormat() throws IOException {
    assertRead(HistoryFormat.EDN, EDN);
    assertRead(HistoryFormat.EDN, "; a run\n[" + EDN + "]");
    assertRead(HistoryFormat.EDN, "[0 :invoke :write 1]\n[0 :ok :write 1]");
    assertRead(HistoryFormat.JSONL, INVOKE + "\r\n" + OK);
    assertRead(HistoryFormat.JSONL, "[" + INVOKE + "," + OK + "]");
    assertRead(HistoryFormat.JSONL, "\n[\n  " + INVOKE + " ,\n  " + OK + "\n]\n");
    assertRead(HistoryFormat.JSONL, (INVOKE + OK).replace("{", "{\n  ").replace("}", "\n}\n"));
    assertRead(HistoryFormat.JSONL, "[0,\"invoke\",\"write\",1]\n[0,\"ok\",\"write\",1]");
    assertRead(HistoryFormat.JSONL, "[[0,\"invoke\",\"write\",1],[0,\"ok\",\"write\",1]]");
    String printed = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1";
    assertRead(HistoryFormat.ETCD, printed);
    assertRead(HistoryFormat.ETCD, printed.replace("0\t", "[main] INFO jepsen.util - 0\t"));
    assertThat(read(EDN.replace(":write", ":put :key \"k\"")).format()).isEqualTo(HistoryFormat.KV);
    assertThat(read(EDN.replace(":write", ":write :key 1")).format()).isEqualTo(HistoryFormat.EDN);
  }

  @Test
  void whatIsNoHistoryIsRefusedWithItsLine() {
    assertRefused("process,type,f\n0,invoke,read", "line 1: unknown format");
    assertRefused(" \n", "the file is empty");
    assertRefused("[" + INVOKE + ",\n" + OK, "line 2: the file ends in the middle");
    assertRefused(
        "[" + INVOKE + "\n" + OK + "]", "line 2: invalid JSON: Unexpected character ('{'");
    assertRefused("[" + INVOKE + ",\n\n" + INVOKE + "]", "line 3: ");
    assertRefused("[" + INVOKE + "]\n[" + OK + "]", "line 2: unexpected text after the array");
  }

  private static void assertRead(HistoryFormat format, String text) throws IOException {
    for (Charset charset :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      HistoryFile file =
          HistoryFile.read(new ByteArrayInputStream(("\ufeff" + text).getBytes(charset)));
      assertThat(file.format()).as(text).isEqualTo(format);
      assertThat(file.history().ops()).as(text).isEqualTo(HistoryFormat.EDN.parse(EDN).ops());
    }
  }

  private static void assertRefused(String text, String reason) {
    assertThatThrownBy(() -> read(text)).hasMessageContaining(reason);
  }

  private static HistoryFile read(String text) throws IOException {
    return HistoryFile.read(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }
}
