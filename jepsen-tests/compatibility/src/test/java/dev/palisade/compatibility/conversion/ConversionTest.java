package dev.palisade.compatibility.conversion;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.proto.kv.FencesGrpc;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.GrantResponse;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.PutRequest;
import io.grpc.Metadata;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Folders and a backup that the real program of state format 2 wrote arrive whole. */
class ConversionTest {
  private static final Path FIXTURES = Path.of("released", "8373886");

  private record Run(int exitCode, String text) {}

  @TempDir Path work;

  private final List<NodeSupervisor> running = new ArrayList<>();
  private final List<Node> connections = new ArrayList<>();
  private List<Integer> ports = List.of();

  @BeforeEach
  void choosePorts() throws IOException {
    ports = FreePorts.choose(6, new Random());
  }

  @AfterEach
  void stopNodes() {
    connections.forEach(Node::close);
    running.forEach(NodeSupervisor::stop);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "unflushed"})
  void aServerNamesTheCommandAndChangesNoByte(String fixture) throws IOException {
    Path old = unpack(fixture);
    Map<String, String> before = filesIn(old);

    assertThatThrownBy(() -> start(old, clusterId(old), 1, 3))
        .hasMessageContainingAll("format 2", "palisade convert");
    assertThat(palisade("inspect", "state", data(old, 1)).text())
        .contains("palisade convert")
        .doesNotContainIgnoringCase("damage");
    assertThat(filesIn(old)).isEqualTo(before);
  }

  @Test
  void aClusterArrivesWholeAndGoesOn() throws IOException {
    Path old = unpack("cluster");
    Map<String, String> before = filesIn(old);

    succeeds("convert", old.toString(), "--to", "new", "--members", members(3));

    assertThat(filesIn(old)).isEqualTo(before);
    assertThat(work.resolve("new/cluster.properties")).exists();
    List<Node> nodes = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      nodes.add(start(work.resolve("new"), clusterId(old), id, 3));
    }
    for (Node node : nodes) {
      assertThat(node.contents()).isEqualTo(recorded("cluster"));
    }
    // The revisions have a gap at the raise of the feature level.
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> nodes.getFirst().status().getRevision() > 1L << 32);
    long revision = nodes.getFirst().status().getRevision();
    assertThat(succeeds("put", "next", "1", "--endpoints", endpoints(3), "--timeout", "60s"))
        .contains("revision " + (revision + 1));
  }

  @Test
  @Tag("long")
  void aLongerLogOfADeposedLeaderDoesNotWin() throws IOException {
    Path old = unpack("cluster");
    int deposed = Integer.parseInt(recorded("deposed").strip());
    int absent = deposed % 3 + 1;
    int other = absent % 3 + 1;

    succeeds(
        "convert", data(old, deposed), data(old, other), "--to", "new", "--members", members(3));

    Node node = start(work.resolve("new"), clusterId(old), absent, 3);
    start(work.resolve("new"), clusterId(old), other, 3);
    assertThat(node.contents()).isEqualTo(recorded("cluster")).doesNotContain("never committed");
  }

  @Test
  @Tag("long")
  void aNodeThatNeverFlushedArrivesWhole() throws IOException {
    Path old = unpack("unflushed");

    succeeds("convert", data(old, 1), "--to", "new", "--members", members(1));

    Node node = start(work.resolve("new"), clusterId(old), 1, 1);
    assertThat(node.contents()).isEqualTo(recorded("unflushed"));
    assertThat(palisade("convert", data(old, 1), "--to", "new").text()).contains("is not empty");
  }

  @Test
  @Tag("long")
  void aDamagedStateIsReplacedByItsSnapshot() throws IOException {
    Path old = unpack("cluster");
    try (Stream<Path> all = Files.walk(old)) {
      for (Path table : all.filter(file -> file.toString().matches(".*/db-.*\\.sst")).toList()) {
        byte[] bytes = Files.readAllBytes(table);
        bytes[100] ^= 1;
        Files.write(table, bytes);
      }
    }

    succeeds("convert", old.toString(), "--to", "new", "--members", members(3));

    Node node = start(work.resolve("new"), clusterId(old), 1, 3);
    start(work.resolve("new"), clusterId(old), 2, 3);
    assertThat(node.contents()).isEqualTo(recorded("cluster"));
  }

  @Test
  @Tag("long")
  void foldersThatCouldLoseWritesAreRefusedAndNothingIsCreated() throws IOException {
    Path old = unpack("cluster");
    Path foreign = unpack("unflushed");

    assertThat(refusal(data(old, 1))).contains("could be lost", "at least 2 voters");
    assertThat(refusal(data(old, 1), data(old, 1))).contains("named twice");
    assertThat(refusal(data(old, 2), data(foreign, 1))).contains("of one cluster");
    assertThat(refusal(old.toString(), "--members", members(2))).contains("--members names");
    assertThat(refusal(work.toString())).contains("must stay unchanged");
    try (FileChannel lock =
        FileChannel.open(Path.of(data(old, 2), "log", "lock"), StandardOpenOption.WRITE)) {
      lock.lock();
      assertThat(refusal(old.toString())).contains("is running");
    }
    succeeds("convert", foreign.toString(), "--to", "converted");
    assertThat(refusal("converted")).contains("needs no conversion");
  }

  @Test
  @Tag("long")
  void theFolderOfALastNodeIsRecovered() throws IOException {
    Path old = unpack("unflushed");

    succeeds(
        words(
            "recover --force-new-cluster --yes --keep-revisions --node-id 1 --cluster-id 9",
            "--data",
            data(old, 1),
            "--to",
            data(work, 1),
            "--members",
            members(1)));

    assertThat(start(work, 9, 1, 1).contents()).isEqualTo(recorded("unflushed"));
  }

  @Test
  @Tag("long")
  void aBackupVerifiesAndRestoresWithItsKeptAnswers() throws IOException {
    try (InputStream packed =
        new GZIPInputStream(Files.newInputStream(FIXTURES.resolve("backup.gz")))) {
      Files.copy(packed, work.resolve("backup"));
    }
    succeeds("snapshot", "verify", "backup");
    String hash =
        succeeds("snapshot", "verify", "--deep", "backup")
            .replaceAll("(?s).*(content hash \\w+).*", "$1");

    String restored =
        succeeds(
            words(
                "snapshot restore backup --keep-revisions --node-id 1 --cluster-id 9",
                "--data",
                data(work, 1),
                "--members",
                members(1)));

    assertThat(restored).contains(hash);
    Node node = start(work, 9, 1, 1);
    await().atMost(Duration.ofMinutes(1)).until(() -> node.status().getRole().equals("leader"));
    GrantResponse replacing = repeat(node, 1);
    assertThat(replacing.getPrevious().getHolder()).isEqualTo("before");
    assertThatThrownBy(() -> repeat(node, 2)).hasMessageContaining("'once'");
    assertThat(repeat(node, 3).getToken()).isEqualTo(replacing.getToken() + 1);
    PutRequest unguarded = PutRequest.newBuilder().setKey(copyFromUtf8("early/job/x")).build();
    assertThatThrownBy(() -> node.kv().put(unguarded)).hasMessageContaining("protected");
    assertThat(node.contents()).isEqualTo(recorded("backup"));
    assertThat(succeeds("fence", "history", "kept", "--endpoints", endpoints(1))).contains("once");
  }

  /** Sends a grant with a sequence that the old program has answered. */
  private static GrantResponse repeat(Node node, long sequence) throws IOException {
    long session = Long.parseLong(recorded("session").strip());
    Metadata once = new Metadata();
    once.put(
        ProtoUtils.keyForProto(Once.getDefaultInstance()),
        Once.newBuilder().setSession(session).setSequence(sequence).build());
    FencesGrpc.FencesBlockingStub fences =
        node.fences().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(once));
    return fences.grant(GrantRequest.newBuilder().setFence("kept").build());
  }

  private Node start(Path cluster, long clusterId, int id, int nodes) throws IOException {
    Map<String, String> settings =
        Map.of(
            "node-id",
            "" + id,
            "cluster-id",
            "" + clusterId,
            "data",
            data(cluster, id),
            "members",
            members(nodes),
            "expect-log",
            "true");
    NodeSupervisor node =
        new NodeSupervisor(
            ServerConfig.load(settings, Map.of(), Optional.empty()),
            (thread, cause) -> {
              throw new AssertionError(thread, cause);
            });
    running.add(node);
    node.start();
    connections.add(new Node(endpoint(id)));
    return connections.getLast();
  }

  private String members(int nodes) {
    return IntStream.rangeClosed(1, nodes)
        .mapToObj(id -> id + "=127.0.0.1:" + ports.get(2 + id) + "," + endpoint(id))
        .collect(Collectors.joining(";"));
  }

  private String endpoints(int nodes) {
    return IntStream.rangeClosed(1, nodes)
        .mapToObj(this::endpoint)
        .collect(Collectors.joining(","));
  }

  private String endpoint(int id) {
    return "127.0.0.1:" + ports.get(id - 1);
  }

  private String refusal(String... arguments) {
    Run run = palisade(words("convert --to new", arguments));
    assertThat(run.exitCode()).as(run.text()).isNotZero();
    assertThat(work.resolve("new")).doesNotExist();
    return run.text();
  }

  private static String[] words(String first, String... more) {
    return Stream.concat(Stream.of(first.split(" ")), Stream.of(more)).toArray(String[]::new);
  }

  private String succeeds(String... words) {
    Run run = palisade(words);
    assertThat(run.exitCode()).as(run.text()).isZero();
    return run.text();
  }

  private Run palisade(String... words) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(text, true, UTF_8);
    int exitCode =
        Palisade.run(
            new CommandEnvironment(InputStream.nullInputStream(), out, out, 0, Map.of(), work),
            words);
    return new Run(exitCode, text.toString(UTF_8));
  }

  private static String data(Path cluster, int id) {
    return cluster.resolve("node-" + id).resolve("data").toString();
  }

  private static long clusterId(Path cluster) throws IOException {
    Properties record = new Properties();
    try (InputStream in = Files.newInputStream(cluster.resolve("cluster.properties"))) {
      record.load(in);
    }
    return Long.parseLong(record.getProperty("cluster-id"));
  }

  private static String recorded(String name) throws IOException {
    return Files.readString(FIXTURES.resolve(name + ".txt"));
  }

  private Path unpack(String fixture) throws IOException {
    Path folder = work.resolve(fixture);
    try (ZipInputStream zip =
        new ZipInputStream(Files.newInputStream(FIXTURES.resolve(fixture + ".zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    return folder;
  }

  /** Every file and folder, with its time and a hash of its content. */
  private static Map<String, String> filesIn(Path folder) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path each : all.toList()) {
        int content = Files.isDirectory(each) ? 0 : Arrays.hashCode(Files.readAllBytes(each));
        files.put(each.toString(), Files.getLastModifiedTime(each) + " " + content);
      }
    }
    return files;
  }
}
