package dev.palisade.cli.etcd;

import dev.palisade.cli.base.Reasons;
import dev.palisade.kv.server.config.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Reads etcd's configuration file, which is YAML or JSON, as the flags that it stands for. */
final class EtcdConfigFile {
  private static final int MOST_BYTES = 1 << 20;
  private static final String TOP = "";
  private static final String CLIENTS = "client-transport-security";
  private static final String PEERS = "peer-transport-security";
  private static final String SOCKETS = "socket-options";

  private final Path file;
  private final Consumer<String> warn;
  private final Findings findings;
  private final Map<String, FlagValue> values = new TreeMap<>();

  private EtcdConfigFile(Path file, Consumer<String> warn, Findings findings) {
    this.findings = findings;
    this.file = file;
    this.warn = warn;
  }

  /**
   * The values by the names of their flags.
   *
   * @param findings gets each invalid entry
   * @throws IllegalArgumentException if the file as a whole is invalid; the message names the line
   */
  static Map<String, FlagValue> read(Path file, Consumer<String> warn, Findings findings)
      throws IOException {
    EtcdConfigFile reader = new EtcdConfigFile(file, warn, findings);
    List<Node> documents = reader.documents();
    if (documents.size() > 1) {
      throw reader.invalid(documents.get(1), "one document; remove the --- before this line");
    }
    if (documents.isEmpty()) {
      warn.accept("the configuration file %s is empty, so all defaults apply".formatted(file));
    }
    documents.forEach(document -> reader.readSection(TOP, document));
    return reader.values;
  }

  /** Only the tree is built, so a tag in the file cannot create an object. */
  private List<Node> documents() throws IOException {

    List<Node> documents = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MOST_BYTES + 1);
      if (bytes.length > MOST_BYTES) {
        throw new IOException("it is larger than 1 MiB; check the path");
      }
      new Yaml().composeAll(new StringReader(SavedText.decode(bytes))).forEach(documents::add);
    } catch (IOException e) {
      throw Reasons.whileTrying("cannot read the configuration file " + file, e);
    } catch (MarkedYAMLException e) {
      throw new IllegalArgumentException(
          "invalid YAML in %s, line %d: %s"
              .formatted(file, e.getProblemMark().getLine() + 1, e.getProblem()));
    } catch (YAMLException e) {
      throw new IllegalArgumentException("invalid YAML in %s: %s".formatted(file, e.getMessage()));
    }
    documents.removeIf(EtcdConfigFile::isEmpty);
    return documents;
  }

  private void readSection(String section, Node node) {
    entriesOf(node, new HashSet<>())
        .forEach((key, entry) -> findings.check(() -> readEntry(section, key, entry)));
  }

  /** Follows {@code <<} here, because the library never returns from a merge that names itself. */
  private Map<String, NodeTuple> entriesOf(Node node, Set<Node> merged) {
    if (!(node instanceof MappingNode mapping)) {
      throw invalid(node, "lines of the form KEY: VALUE");
    }
    if (!merged.add(node)) {
      throw invalid(node, "that << names it only once, and not from within");
    }
    Map<String, NodeTuple> entries = new LinkedHashMap<>();
    for (NodeTuple entry : mapping.getValue()) {
      String key = scalar(entry.getKeyNode()).toLowerCase(Locale.ROOT);
      if (entries.put(key, entry) != null) {
        warn.accept(sourceOf(entry) + " overrides an earlier line; remove one of them");
      }
    }
    NodeTuple merge = entries.remove("<<");
    if (merge != null) {
      List<Node> bases =
          merge.getValueNode() instanceof SequenceNode list
              ? list.getValue()
              : List.of(merge.getValueNode());
      bases.forEach(base -> entriesOf(base, merged).forEach(entries::putIfAbsent));
    }
    return entries;
  }

  private void readEntry(String section, String key, NodeTuple entry) {
    Node value = entry.getValueNode();
    if (isEmpty(value)) {
      return;
    }
    if (section.equals(TOP) && Set.of(CLIENTS, PEERS, SOCKETS).contains(key)) {
      readSection(key, value);
      return;
    }
    if (key.equals("discovery-config")) {
      values.put("discovery", new FlagValue(key, sourceOf(entry)));
      return;
    }
    String spelling = flagOf(section, key);
    EtcdFlag flag =
        EtcdFlags.spelled(spelling).orElseThrow(() -> GivenFlags.unknown(sourceOf(entry), key));
    // etcd skips a misplaced key. To honour it could change the data folder, or who is let in.
    if (!section.equals(SOCKETS) && !sectionOf(spelling).equals(section)) {
      throw new IllegalArgumentException(
          "%s is misplaced; remove it, or move it %s"
              .formatted(
                  sourceOf(entry),
                  sectionOf(spelling).equals(TOP)
                      ? "to the top level"
                      : "below " + sectionOf(spelling)));
    }
    values.put(flag.name(), new FlagValue(textOf(flag, value), sourceOf(entry)));
  }

  private static String flagOf(String section, String key) {
    boolean isAllowList = key.startsWith("allowed-");
    return switch (section) {
      case CLIENTS -> isAllowList ? "client-cert-" + key : key;
      case PEERS -> (isAllowList ? "peer-cert-" : "peer-") + key;
      case SOCKETS -> "socket-" + key;
      default -> key.replace("catch-up", "catchup");
    };
  }

  private static String sectionOf(String spelling) {
    if (SecurityFlags.OF_CLIENTS.contains(spelling)) {
      return CLIENTS;
    }
    // In etcd 3.6, only the experimental spelling of this flag is at the top level.
    return SecurityFlags.OF_PEERS.contains(spelling)
            || spelling.equals("peer-skip-client-san-verification")
        ? PEERS
        : TOP;
  }

  /** The value as it would be written on the command line. */
  private String textOf(EtcdFlag flag, Node value) {
    if (value instanceof SequenceNode list) {
      return list.getValue().stream().distinct().map(this::scalar).collect(Collectors.joining(","));
    }
    String text = scalar(value);
    if (flag.isSwitch() && text.matches("(?i)y|yes|on|n|no|off")) {
      return Boolean.toString(text.matches("(?i)y|yes|on"));
    }
    if (flag.name().equals("watch-progress-notify-interval") && value.getTag().equals(Tag.INT)) {
      return text + "ns";
    }
    // Helm writes large numbers in this form.
    return text.matches("\\d(\\.\\d{1,18})?e\\+\\d\\d")
        ? new BigDecimal(text).toPlainString()
        : text;
  }

  private String scalar(Node node) {
    if (node instanceof ScalarNode scalar) {
      return scalar.getValue().strip();
    }
    throw invalid(node, "a single value");
  }

  private static boolean isEmpty(Node node) {
    return switch (node) {
      case ScalarNode scalar -> scalar.getTag().equals(Tag.NULL) || scalar.getValue().isEmpty();
      case SequenceNode list -> list.getValue().isEmpty();
      default -> false;
    };
  }

  private String sourceOf(NodeTuple entry) {
    return "key '%s' in %s".formatted(scalar(entry.getKeyNode()), placeOf(entry.getKeyNode()));
  }

  private String placeOf(Node node) {
    return file + ", line " + (node.getStartMark().getLine() + 1);
  }

  private IllegalArgumentException invalid(Node node, String expected) {
    return new IllegalArgumentException(
        "cannot read %s; expected %s".formatted(placeOf(node), expected));
  }
}
