package dev.palisade.kv.edge.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TextClient;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;

/** Holds a node to the comments of kv.proto. The head of promises.txt explains its format. */
@Tag("long")
class PromisesTest {
  private static final Pattern NAME = Pattern.compile("\\$(\\w+)");
  private static final Pattern REPETITION = Pattern.compile("\\[(\\d+) x ([^]]*)]");

  @TestFactory
  Stream<DynamicTest> aNodeKeepsEachPromise() throws IOException {
    try (InputStream file = PromisesTest.class.getResourceAsStream("promises.txt")) {
      return Stream.of(new String(file.readAllBytes(), UTF_8).split("\n\n# "))
          .skip(1)
          .map(section -> section.lines().toList())
          .map(lines -> dynamicTest(lines.getFirst(), () -> run(lines.subList(1, lines.size()))));
    }
  }

  private static void run(List<String> lines) throws IOException {
    TextClient client = new TextClient(OneNode.leadingAt(FeatureLevel.BASELINE));
    Map<String, String> names = new HashMap<>();
    List<Executable> checks = new ArrayList<>();
    for (String line : lines) {
      String[] sides = line.split(" => ");
      String[] counted = sides[0].split(" times ");
      String operation = expand(counted[counted.length - 1], names);
      for (int left = counted.length == 1 ? 1 : Integer.parseInt(counted[0]); left > 1; left--) {
        client.run("%s", operation.replace("@", String.valueOf(left)));
      }
      Result result = client.ask("%s", operation.replace("@", "1"));
      checks.add(
          () ->
              assertThat(result.hasError())
                  .as("%s: %s", line, result.getError())
                  .isEqualTo(line.contains(" code=")));
      Object outcome =
          result.getField(
              Result.getDescriptor().findFieldByNumber(result.getOutcomeCase().getNumber()));
      for (String claim : sides.length == 1 ? new String[0] : sides[1].split(" ")) {
        String[] parts = claim.split("[=>]", 2);
        String actual = valueAt(outcome, parts[0]);
        if (claim.contains(">")) {
          names.put(parts[1], actual);
        } else {
          String expected = expand(parts[1], names);
          checks.add(
              () -> assertThat(actual).as("%s of %s", parts[0], sides[0]).isEqualTo(expected));
        }
      }
    }
    assertAll(checks);
  }

  private static String expand(String text, Map<String, String> names) {
    String named = NAME.matcher(text).replaceAll(name -> names.get(name.group(1)));
    return REPETITION
        .matcher(named)
        .replaceAll(part -> part.group(2).repeat(Integer.parseInt(part.group(1))));
  }

  private static String valueAt(Object outcome, String path) {
    Object value = outcome;
    for (String step : path.split("\\.")) {
      if (value instanceof List<?> list) {
        value = list.get(Integer.parseInt(step));
      } else if (value instanceof Message message) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(step);
        if (field == null) {
          return "no such field";
        }
        value = field.hasPresence() && !message.hasField(field) ? "unset" : message.getField(field);
      }
    }
    return switch (value) {
      case ByteString bytes -> bytes.toStringUtf8();
      case List<?> list -> String.valueOf(list.size());
      default -> value.toString();
    };
  }
}
