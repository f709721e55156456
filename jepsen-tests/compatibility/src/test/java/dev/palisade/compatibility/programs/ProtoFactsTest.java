package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtoFactsTest {
  private static final String FILE =
      """
      package: "p"
      message_type {
        name: "Put"
        field { name: "key" number: 1 type: TYPE_BYTES }
        field { name: "tags" number: 2 type: TYPE_STRING label: LABEL_REPEATED }
        field { name: "kind" number: 3 type_name: ".p.Kind" oneof_index: 0 }
        field { name: "ttl" number: 4 type: TYPE_INT64 oneof_index: 1 proto3_optional: true }
        oneof_decl { name: "choice" }
        oneof_decl { name: "_ttl" }
        reserved_range { start: 7 end: 9 }
        reserved_name: "old"
        nested_type { name: "Part" }
      }
      enum_type { name: "Kind" value { name: "BIG" number: 5 } reserved_range { start: 6 end: 6 } }
      service {
        name: "Kv"
        method { name: "Watch" input_type: ".p.Put" output_type: ".p.Put" server_streaming: true }
      }
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          number: 1 | number: 11 | p.Put: bytes key = 1
          "key" | "name" | p.Put: bytes key = 1
          TYPE_BYTES | TYPE_STRING | p.Put: bytes key = 1
          LABEL_REPEATED | LABEL_OPTIONAL | p.Put: repeated string tags = 2
          oneof_index: 0 | '' | p.Put: p.Kind kind = 3 in oneof choice
          oneof_index: 1 proto3_optional: true | '' | p.Put: optional int64 ttl = 4
          end: 9 | end: 8 | p.Put: reserved 8
          reserved_name: "old" | '' | p.Put: reserved old
          "Part" | "Piece" | p.Put.Part: message
          number: 5 | number: 4 | p.Kind: BIG = 5
          start: 6 end: 6 | start: 7 end: 7 | p.Kind: reserved 6
          "Watch" | "Follow" | p.Kv: rpc Watch(p.Put) returns (stream p.Put)
          server_streaming | client_streaming | p.Kv: rpc Watch(p.Put) returns (stream p.Put)
          """)
  void aChangeIsNamed(String from, String to, String lost) throws IOException {
    assertThat(breaks(FILE.replace(from, to))).containsExactly("lost: " + lost);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name: "Put" | name: "Put" field { name: "new" number: 9 type: TYPE_BOOL oneof_index: 0 }
          name: "Kind" | name: "Kind" value { name: "SMALL" number: 1 }
          name: "Kv" | name: "Kv" method { name: "Get" input_type: ".p.Put" output_type: ".p.Put" }
          end: 9 | end: 12
          """)
  void anAdditionIsNoBreak(String from, String to) throws IOException {
    assertThat(FILE).contains(from);
    assertThat(breaks(FILE.replace(from, to))).isEmpty();
  }

  private static Set<String> breaks(String later) throws IOException {
    return facts(FILE).breaksIn(facts(later));
  }

  private static Facts facts(String file) throws IOException {
    return ProtoFacts.of(List.of(TextFormat.parse(file, FileDescriptorProto.class)));
  }
}
