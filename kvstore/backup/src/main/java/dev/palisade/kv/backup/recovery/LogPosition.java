package dev.palisade.kv.backup.recovery;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * How far the log of a stopped node goes, as one word that an operator carries to another machine:
 * {@code n2:81234@7:5c1f09ab}. Its checksum covers the cluster's id.
 *
 * @param last the newest entry that the node can have acknowledged
 */
record LogPosition(NodeId node, EntryId last) {
  private static final Pattern WORD =
      Pattern.compile("n([1-9][0-9]{0,9}):([0-9]{1,18})@([0-9]{1,18}):[0-9a-f]{8}");

  static LogPosition parse(String word, long clusterId) {
    Matcher parts = WORD.matcher(word);
    if (!parts.matches() || !word.equals(checked(word.substring(0, parts.end(3)), clusterId))) {
      throw new IllegalArgumentException(
          "the position '"
              + word
              + "' is mistyped, or of another cluster; copy what 'palisade snapshot position' prints");
    }
    return new LogPosition(
        new NodeId(Integer.parseInt(parts.group(1))),
        new EntryId(Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))));
  }

  String word(long clusterId) {
    return checked("n" + node.value() + ":" + last.index() + "@" + last.term(), clusterId);
  }

  private static String checked(String text, long clusterId) {
    CRC32C sum = new CRC32C();
    sum.update((clusterId + text).getBytes(StandardCharsets.US_ASCII));
    return text + ":" + HexFormat.of().toHexDigits((int) sum.getValue());
  }
}
