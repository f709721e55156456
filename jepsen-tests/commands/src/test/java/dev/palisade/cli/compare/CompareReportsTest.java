package dev.palisade.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.internal.json.JsonText;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

class CompareReportsTest {
  private final Comparison comparison = Samples.comparison();

  @Test
  void theTableHasARowForEachSystemAndLevelAndNamesWhatDidNotRun() {
    List<String> lines = CompareTable.results(comparison).toString().lines().toList();
    assertThat(lines).hasSize(6);
    assertThat(lines.get(1)).startsWith("palisade").contains(" 1000 ", " 900 ", " 2000 ", " 1.00 ");
    assertThat(lines.get(2)).startsWith("etcd").contains(" 2.00 ").endsWith(" | always");
    assertThat(lines.get(5)).startsWith("zookeeper  not run");
    assertThat(CompareTable.problems(comparison))
        .isEqualTo("zookeeper: not run: Maven could not fetch its driver\n");
  }

  @Test
  void thePageHasRatiosGuaranteesAndWhatDidNotRun() {
    assertThat(CompareMarkdown.of(comparison, "compare.svg"))
        .contains(
            "| cores | 2 |\n",
            "for 3 rounds. Each began with fresh data, 100,000 keys of 128 bytes",
            "40 s of warm-up for puts and 5 s for other operations",
            "(compare.svg)",
            "| put | 64 | etcd | 10,000 | 9,000 to 11,000 | 15.00 | 30.00 | 30.00 | 3 |"
                + " fdatasync on <a majority> \\| always |\n",
            "| operation | in flight | palisade | etcd | zookeeper |\n|---|---:|---:|---:|---:|\n"
                + "| put | 1 | 1.00 | 2.00 | - |\n",
            "| write and fdatasync of 512 bytes | 2,000 | 0.50 | 1.50 |\n",
            "**not run: Maven could not fetch its driver**");
  }

  @Test
  void theJsonHasEachRound() {
    Object parsed = JsonText.parse(CompareTable.json(comparison).toString(), 1);
    assertThat(parsed).isInstanceOf(Map.class);
    Map<?, ?> fields = (Map<?, ?>) Objects.requireNonNull(parsed);
    assertThat((List<?>) fields.get("results"))
        .hasSize(4)
        .first()
        .satisfies(row -> assertThat((List<?>) ((Map<?, ?>) row).get("rounds")).hasSize(3));
    assertThat(fields.get("rounds")).isEqualTo(3L);
  }

  @Test
  void thePictureIsWellFormedAndHasALineForEachSystem() throws Exception {
    Document picture = parse(ThroughputPicture.of(comparison));
    assertThat(picture.getDocumentElement().getTagName()).isEqualTo("svg");
    assertThat(picture.getElementsByTagName("polyline").getLength()).isEqualTo(3);
    assertThat(picture.getElementsByTagName("circle").getLength()).isEqualTo(4);
    assertThat(picture.getDocumentElement().getTextContent())
        .contains("zookeeper (not run)", "etcd, 64 in flight: 10,000 ops/s, p99 30.00 ms");
  }

  @Test
  void aPictureOfNothingIsWellFormedToo() throws Exception {
    Comparison nothing =
        new Comparison(
            comparison.machine(),
            comparison.plan(),
            1,
            comparison.participants(),
            new Results("palisade"),
            new SyncProbe());
    assertThat(parse(ThroughputPicture.of(nothing)).getElementsByTagName("circle").getLength())
        .isZero();
  }

  private static Document parse(String svg) throws Exception {
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)));
  }
}
