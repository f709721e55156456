package dev.palisade.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.cli.transfer.PairFields.Encoding;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PairReaderTest {
  private static final String LINES = "{'key':'ä','value':'1'}\n{'key_base64':'Yg==','value':''}\n";
  private static final String FIRST = "{'key':'a','value':'1','export':'first'}";
  private static final String MIDDLE = "{'key':'b','value':'2'}";
  private static final String LAST = "{'key':'c','value':'3','export':'last'}";
  private static final String EMPTY = "{'key':'','export':'empty'}";
  private static final List<Pair> PAIRS =
      List.of(
          new Pair(Bytes.of("ä"), Bytes.of("1"), false),
          new Pair(Bytes.of("b"), Bytes.EMPTY, false));

  private final List<String> warnings = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(
      strings = {
        LINES,
        "{'count':2,'kvs':[{'value':'MQ==','key':'w6Q='},{'key':'Yg=='}],'header':{}}",
        "\ufeff" + LINES,
        "\r\n{\r\n 'value': '1',\r\n 'key': 'ä'\r\n}\r\n\r\n{'key':'b','value':'','note':[1],'lease':0.0}",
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
        "{'export_failed':true}",
        "{'key':'YXBwL21vZGU=','mod_revision':2,'value':'decoded alone'}",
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

  @Test
  void aDumpThatIsCutAnywhereIsRefused() throws IOException {
    byte[] dump = bytes("{'header':{},'kvs':[{'key':'YQ==','value':'MQ=='}],'count':1}");
    for (byte[] whole : List.of(dump, gzip(dump), bytes("[{'key':'a','flags':0,'value':''}]"))) {
      for (int length = 2; length < whole.length; length++) {
        byte[] cut = Arrays.copyOf(whole, length);
        assertThatThrownBy(() -> read(cut), "%d bytes", length).hasMessageContaining("input");
      }
    }
  }

  @Test
  void anExportThatIsCutAnywhereIsRefused() throws IOException {
    byte[] whole = bytes(String.join("\n", FIRST, MIDDLE, LAST));

    assertThat(read(whole)).hasSize(3);
    for (int length = 1; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> read(cut), "%d bytes", length).hasMessageContaining("input, line");
    }
  }

  @Test
  void anExportWithoutItsBeginningIsRefused() {
    assertThatThrownBy(() -> read(bytes(MIDDLE + LAST)))
        .hasMessageContaining("its first line is missing");
  }

  @Test
  void exportsMayBeJoinedAndSortedButEachNeedsItsLastLine() throws IOException {
    assertThat(read(bytes(FIRST + LAST + EMPTY + FIRST + MIDDLE + LAST))).hasSize(5);
    assertThat(read(bytes(LAST + MIDDLE + FIRST))).hasSize(3);
    assertThatThrownBy(() -> read(bytes(FIRST + MIDDLE + FIRST + LAST)))
        .hasMessageContaining("cut off");
    assertThatThrownBy(() -> read(bytes("[" + FIRST + "," + MIDDLE + "]"), Encoding.text))
        .hasMessageContaining("cut off");
  }

  @Test
  void aBlankInputDiffersFromOneThatSaysItHasNoKeys() throws IOException {
    for (byte[] blank : List.of(bytes(""), bytes("\r\n"), gzip(bytes("")))) {
      assertThat(hasContent(blank)).isFalse();
    }
    for (String withoutKeys : List.of(EMPTY, "[]", "{'header':{}}")) {
      assertThat(hasContent(bytes(withoutKeys))).isTrue();
      assertThat(read(bytes(withoutKeys))).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "base64 | {'key':'w6Q=','mod_revision':2,'value':'MQ=='}{'key':'Yg==','mod_revision':3}",
        "base64 | [{'key':'w6Q=','modRevision':'2','value':'MQ=='},{'key':'Yg==','modRevision':'3'}]",
        "base64 | {'kvs':[{'key':'w6Q=','value':'MQ=='},{'key':'Yg=='}]}",
        "text | {'key':'ä','mod_revision':2,'value':'1'}{'key':'b','mod_revision':3,'value':''}"
      })
  void pairsOfEtcdWithoutItsHeaderNeedAnEncoding(Encoding encoding, String text)
      throws IOException {
    assertThatThrownBy(() -> read(bytes(text))).hasMessageContaining("give --encoding");
    assertThat(read(bytes(text), encoding)).isEqualTo(PAIRS);
  }

  @Test
  void wordsThatAreBase64TooStayText() throws IOException {
    String unclear = "{'key':'app/mode','mod_revision':2,'value':'fast'}";
    Pair text = new Pair(Bytes.of("app/mode"), Bytes.of("fast"), false);

    assertThat(read(bytes(unclear), Encoding.text)).containsExactly(text);
    assertThat(read(bytes(unclear.replace("2,", "2,'hlc':'7',")))).containsExactly(text);
    assertThat(read(bytes(unclear.replace("mod_revision", "version")))).containsExactly(text);
  }

  @Test
  void base64WithoutEtcdsFieldsIsDecodedOnlyOnRequest() throws IOException {
    byte[] lines = bytes("{'key':'w6Q=','value':'MQ=='}{'key':'Yg==','value':''}");

    assertThat(read(lines, Encoding.base64)).isEqualTo(PAIRS);
    assertThat(read(lines).getFirst().key()).isEqualTo(Bytes.of("w6Q="));
    assertThat(warnings).singleElement().asString().contains("--encoding base64");
  }

  @Test
  void aValueIsLackingOnlyIfItsOwnDumpHasNone() throws IOException {
    String whole = "{'header':{},'kvs':[{'key':'YQ=='},{'key':'Yg==','value':'MQ=='}]}";
    String keysOnly = "{'header':{},'kvs':[{'key':'Yw=='}]}";

    assertThat(read(bytes(whole + keysOnly)))
        .extracting(Pair::lacksValue)
        .containsExactly(false, false, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3304740253564472344", "3304740253564472300", "16210313421097356768"})
  void locksOfConsulCountAsLeased(String flags) throws IOException {
    assertThat(read(bytes("[{'key':'a/.lock','flags':" + flags + ",'value':''}]")))
        .singleElement()
        .matches(Pair::isLeased);
  }

  @ParameterizedTest
  @ValueSource(strings = {"namespace", "partition"})
  void aScopeOfConsulGetsAWarning(String scope) throws IOException {
    assertThat(read(bytes("[{'key':'a','flags':0,'value':'','" + scope + "':'team'}]"))).hasSize(1);
    assertThat(warnings).singleElement().asString().contains(scope);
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

  private boolean hasContent(byte[] input) throws IOException {
    return PairReader.read(new ByteArrayInputStream(input), "input", null, _ -> {}, warnings::add);
  }

  private List<Pair> read(byte[] input) throws IOException {
    return read(input, null);
  }

  private List<Pair> read(byte[] input, @Nullable Encoding encoding) throws IOException {
    List<Pair> pairs = new ArrayList<>();
    PairReader.read(new ByteArrayInputStream(input), "input", encoding, pairs::add, warnings::add);
    return pairs;
  }
}
