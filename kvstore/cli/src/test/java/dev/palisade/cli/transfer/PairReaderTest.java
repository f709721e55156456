package dev.palisade.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PairReaderTest {
  private static final String LINES = "{'key':'ä','value':'1'}\n{'key_base64':'Yg==','value':''}\n";
  private static final List<Pair> PAIRS =
      List.of(
          new Pair(Bytes.of("ä"), Bytes.of("1"), false),
          new Pair(Bytes.of("b"), Bytes.EMPTY, false));

  @ParameterizedTest
  @ValueSource(
      strings = {
        LINES,
        "\ufeff" + LINES,
        "\r\n{\r\n 'value': '1',\r\n 'key': 'ä'\r\n}\r\n\r\n{'key':'b','value':'','note':[1]}",
        "{'header':{'revision':3},'kvs':[{'key':'w6Q=','version':1,'value':'MQ=='},{'key':'Yg=='}],'count':2}",
        "[\n\t{'key':'ä','flags':0,'value':'MQ=='},\n\t{'key':'b','flags':0,'value':''}\n]"
      })
  void everyFormGivesTheSameKeys(String text) throws IOException {
    assertThat(read(bytes(text))).isEqualTo(PAIRS);
    assertThat(read(gzip(bytes(text)))).isEqualTo(PAIRS);
    assertThat(read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_16LE))).isEqualTo(PAIRS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'key':'a'}",
        "{'key':'','value':''}",
        "{'key':'a','value':1}",
        "{'key':'a','value_base64':'?'}",
        "{'key':'a','value':'\\ud800'}",
        "{'key':'a','value':'1','value':'2'}",
        "{'key':'a','value':'1'",
        "a=1",
        "7",
        "[{'key':'a','value':'text'}]",
        "{'kvs':[]}"
      })
  void aBadLineIsNamed(String line) {
    assertThatThrownBy(() -> read(bytes(LINES + "\n" + line + "\n" + LINES)))
        .hasMessageStartingWith("input, line 4: ");
  }

  @Test
  void aCompressedFileThatIsCutOffIsRefused() throws IOException {
    byte[] whole = gzip(bytes(LINES));
    assertThatThrownBy(() -> read(Arrays.copyOf(whole, whole.length - 4)))
        .hasMessageContaining("input, line");
  }

  private static byte[] bytes(String text) {
    return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] gzip(byte[] plain) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(plain);
    }
    return packed.toByteArray();
  }

  private static List<Pair> read(byte[] input) throws IOException {
    List<Pair> pairs = new ArrayList<>();
    PairReader.read(new ByteArrayInputStream(input), "input", pairs::add);
    return pairs;
  }
}
