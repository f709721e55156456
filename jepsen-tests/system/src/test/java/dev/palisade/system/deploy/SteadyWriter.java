package dev.palisade.system.deploy;

import static dev.palisade.system.deploy.Machine.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Writes one new name after the other, whatever fails, and records what is acknowledged. */
final class SteadyWriter {
  private static final Pattern LINE = Pattern.compile("(w\\d+) (\\d+) (\\d+)\n");

  private final Machine machine;
  private final Process process;

  /** The command writes {@code $name}, and prints the revision if that is acknowledged. */
  SteadyWriter(Machine machine, String command) throws IOException {
    this.machine = machine;
    process =
        machine.start(
            "writes",
            """
    count=0
    until [ -e enough ]; do
      count=$((count + 1)); name=w$count
      revision=$(exec 2>/dev/null; %s)
      if [ -n "$revision" ]; then echo "$name $revision $(date +%%s)"; else sleep 0.3; fi
    done
    """
                .formatted(command));
  }

  /** Waits for ten more acknowledged writes. */
  void awaitProgress() {
    int before = acknowledged().size();
    patiently().until(() -> acknowledged().size() >= before + 10);
  }

  /** Stops, checks that the revisions only rose, and returns them by name. */
  Map<String, Long> finish() throws Exception {
    machine.write("enough", "");
    assertThat(process.waitFor()).isZero();
    Map<String, Long> revisions = new LinkedHashMap<>();
    acknowledged().forEach(each -> revisions.put(each.group(1), Long.valueOf(each.group(2))));
    assertThat(List.copyOf(revisions.values())).isSorted().doesNotHaveDuplicates();
    return revisions;
  }

  /** The gaps of more than two seconds between acknowledged writes, in their order. */
  List<Long> pausesInSeconds() {
    long[] times =
        acknowledged().stream().mapToLong(each -> Long.parseLong(each.group(3))).toArray();
    return IntStream.range(1, times.length)
        .mapToObj(i -> times[i] - times[i - 1])
        .filter(gap -> gap > 2)
        .toList();
  }

  private List<MatchResult> acknowledged() {
    try {
      return LINE.matcher(machine.read("writes")).results().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
