package dev.palisade.compatibility.conversion;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.DeclareExternalRequest;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.ReleaseRequest;
import dev.palisade.proto.kv.SessionsGrpc;
import dev.palisade.proto.kv.TxnDelete;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.UnprotectRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Makes the fixtures in released/8373886 with the real processes of that commit. Its arguments are
 * a built checkout of it, an empty folder to work in, and the folder for the fixtures.
 */
final class RecordFormat2 {
  private final Path checkout;
  private final Path cluster;
  private Node node;
  private int leader;

  private RecordFormat2(Path checkout, Path cluster, int nodes) throws Exception {
    this.checkout = checkout;
    this.cluster = Files.createDirectories(cluster);
    Files.writeString(cluster.resolve("server.properties"), "segment-bytes=4194304\n");
    run("cluster", "up", "--nodes", "" + nodes);
    node = leaderAmong(nodes == 1 ? List.of(1) : List.of(1, 2, 3));
  }

  static void main(String[] args) throws Exception {
    Path checkout = Path.of(args[0]);
    new RecordFormat2(checkout, Path.of(args[1], "three"), 3).recordThree(Path.of(args[2]));
    new RecordFormat2(checkout, Path.of(args[1], "one"), 1).recordUnflushed(Path.of(args[2]));
  }

  /** Each node has a snapshot and a log after it; one log ends with uncommitted entries. */
  private void recordThree(Path out) throws Exception {
    writeOfEveryKind("early/");
    node.kv().compact(CompactRequest.newBuilder().setRevision(8).build());
    Files.writeString(out.resolve("session.txt"), keepAnswers() + "\n");
    run("snapshot", "now");
    Path backup = cluster.resolveSibling("backup");
    run("snapshot", "save", backup.toString());
    try (GZIPOutputStream packed =
        new GZIPOutputStream(Files.newOutputStream(out.resolve("backup.gz")))) {
      Files.copy(backup, packed);
    }
    Files.writeString(out.resolve("backup.txt"), node.contents());
    writeOfEveryKind("late/");
    writeWhatTodayRefuses();
    int deposed = leader;
    List<Integer> others = Stream.of(1, 2, 3).filter(each -> each != deposed).toList();
    await().until(() -> others.stream().allMatch(this::hasCaughtUp));
    leaveUncommittedEntries(others);
    run("cluster", "kill", "" + deposed);
    for (int other : others) {
      run("cluster", "restart", "" + other);
    }
    node = leaderAmong(others);
    put("acknowledged last", "by the second leader");
    Files.writeString(out.resolve("cluster.txt"), node.contents());
    Files.writeString(out.resolve("deposed.txt"), deposed + "\n");
    for (int other : others) {
      run("cluster", "kill", "" + other);
    }
    pack(out.resolve("cluster.zip"));
  }

  /** The node is killed before its first flush, so only its log has data. */
  private void recordUnflushed(Path out) throws Exception {
    writeOfEveryKind("early/");
    writeWhatTodayRefuses();
    Files.writeString(out.resolve("unflushed.txt"), node.contents());
    run("cluster", "kill", "1");
    pack(out.resolve("unflushed.zip"));
  }

  private void writeOfEveryKind(String prefix) {
    put(prefix + "a", "1");
    put(prefix + "a", "2");
    put(prefix + "gone", "1");
    node.kv().delete(DeleteRequest.newBuilder().setKey(copyFromUtf8(prefix + "gone")).build());
    put(prefix + "zero\0byte", "");
    put(prefix + "again", "1");
    long first = grant(prefix + "job", "first");
    put(prefix + "a", "3");
    TxnDelete.Builder again = TxnDelete.newBuilder().setKey(copyFromUtf8(prefix + "again"));
    node.kv()
        .txn(
            TxnRequest.newBuilder()
                .addSuccess(putOf(prefix + "again", "2"))
                .addSuccess(TxnOperation.newBuilder().setDelete(again))
                .addSuccess(putOf(prefix + "again", "3"))
                .addSuccess(putOf(prefix + "b", "1"))
                .build());
    node.kv().delete(DeleteRequest.newBuilder().setKey(copyFromUtf8(prefix + "b")).build());
    long second = grant(prefix + "job", "second");
    protect(prefix + "job/", prefix + "job");
    node.kv().put(guarded(prefix + "job/result", prefix + "job", second));
    assertThatThrownBy(() -> node.kv().put(guarded(prefix + "job/late", prefix + "job", first)));
    Guard released = guard(prefix + "free", grant(prefix + "free", "nobody"));
    protect(prefix + "free/", prefix + "free");
    node.fences().release(ReleaseRequest.newBuilder().setGuard(released).build());
    node.fences()
        .unprotect(UnprotectRequest.newBuilder().setPrefix(copyFromUtf8(prefix + "free/")).build());
    node.fences()
        .declareExternal(
            DeclareExternalRequest.newBuilder().setFence(prefix + "zk").setMark(70).build());
    node.kv().put(guarded(prefix + "marked", prefix + "zk", 77));
  }

  /** Sequence 1 replaces a token, 2 is refused by that fence, and 3 is the first of a fence. */
  private long keepAnswers() {
    long session =
        SessionsGrpc.newBlockingStub(node.channel())
            .open(OpenSessionRequest.newBuilder().setTtlMillis(86_400_000).build())
            .getSession();
    grant("kept", "before");
    GrantRequest.Builder grant = GrantRequest.newBuilder().setFence("kept").setHolder("once");
    node.fences().grant(grant.setUnknownFields(once(session, 1)).build());
    assertThatThrownBy(
        () ->
            node.fences()
                .grant(grant.setOnlyIfFree(true).setUnknownFields(once(session, 2)).build()));
    node.fences().grant(grant.setFence("kept too").setUnknownFields(once(session, 3)).build());
    return session;
  }

  /** In a grant of that commit, session and sequence are field 4. */
  private static UnknownFieldSet once(long session, long sequence) {
    ByteString once =
        Once.newBuilder().setSession(session).setSequence(sequence).build().toByteString();
    return UnknownFieldSet.newBuilder()
        .addField(4, UnknownFieldSet.Field.newBuilder().addLengthDelimited(once).build())
        .build();
  }

  /** Deletes more than 1 MiB of keys at once, and compares more than 4 MiB of values by order. */
  private void writeWhatTodayRefuses() {
    for (int part = 0; part < 3; part++) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = 0; i < 100; i++) {
        txn.addSuccess(putOf("long/" + part + "/" + i + "k".repeat(4_000), ""));
      }
      node.kv().txn(txn.build());
    }
    DeleteRequest.Builder delete =
        DeleteRequest.newBuilder().setKey(copyFromUtf8("long/")).setRangeEnd(copyFromUtf8("long0"));
    assertThat(node.kv().delete(delete.build()).getDeleted()).isEqualTo(300);
    put("large", "v".repeat(50_000));
    TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(putOf("compared", "yes"));
    for (int i = 0; i < 100; i++) {
      txn.addCompares(
          Compare.newBuilder().setKey(copyFromUtf8("large")).setOperator(Compare.Operator.GREATER));
    }
    assertThat(node.kv().txn(txn.build()).getSucceeded()).isTrue();
  }

  /** The leader must get the puts before it notices that it is alone, so signals come first. */
  private void leaveUncommittedEntries(List<Integer> followers) throws IOException {
    long before = node.status().getLastIndex();
    ClusterFile file = ClusterFile.read(cluster).orElseThrow();
    for (int follower : followers) {
      long pid = file.node(follower).process().orElseThrow().pid();
      ProcessHandle.of(pid).orElseThrow().destroyForcibly();
      ProcessHandle.of(pid).ifPresent(process -> await().until(() -> !isAlive(process)));
    }
    for (int i = 0; i < 8; i++) {
      PutRequest put = PutRequest.newBuilder().setKey(copyFromUtf8("never committed")).build();
      assertThatThrownBy(() -> node.kv().withDeadlineAfter(15, TimeUnit.MILLISECONDS).put(put));
    }
    await().until(() -> node.status().getDurableIndex() > before + 3);
  }

  private static boolean isAlive(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  private boolean hasCaughtUp(int follower) {
    try (Node other = connect(follower)) {
      return other.status().getAppliedIndex() == node.status().getLastIndex();
    }
  }

  private Node leaderAmong(List<Integer> nodes) {
    await().atMost(Duration.ofMinutes(1)).until(() -> nodes.stream().anyMatch(this::leads));
    return connect(leader);
  }

  private boolean leads(int number) {
    try (Node asked = connect(number)) {
      leader = number;
      return asked.status().getRole().equals("leader");
    }
  }

  private Node connect(int number) {
    try {
      return new Node(ClusterFile.read(cluster).orElseThrow().node(number).clientEndpoint());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void put(String key, String value) {
    node.kv()
        .put(
            PutRequest.newBuilder()
                .setKey(copyFromUtf8(key))
                .setValue(copyFromUtf8(value))
                .build());
  }

  private static TxnOperation.Builder putOf(String key, String value) {
    return TxnOperation.newBuilder()
        .setPut(TxnPut.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value)));
  }

  private static PutRequest guarded(String key, String fence, long token) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).addGuards(guard(fence, token)).build();
  }

  private static Guard guard(String fence, long token) {
    return Guard.newBuilder().setFence(fence).setToken(token).build();
  }

  private long grant(String fence, String holder) {
    return node.fences()
        .grant(GrantRequest.newBuilder().setFence(fence).setHolder(holder).build())
        .getToken();
  }

  private void protect(String prefix, String fence) {
    node.fences()
        .protect(
            ProtectRequest.newBuilder().setPrefix(copyFromUtf8(prefix)).setFence(fence).build());
  }

  private void run(String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(checkout + "/scripts/palisade"));
    command.addAll(List.of(words));
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().put("PALISADE_DIR", cluster.toString());
    builder.environment().put("PALISADE_BUILD", "never");
    assertThat(builder.start().waitFor()).as("%s", command).isZero();
  }

  /** Leaves out what only describes the machine: diagnostics and process ids. */
  private void pack(Path archive) throws IOException {
    Path record = cluster.resolve(ClusterFile.NAME);
    Files.writeString(
        record, Files.readString(record).replaceAll("(?m)^.*\\.(pid|birth)=.*\n", ""));
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive));
        Stream<Path> all = Files.walk(cluster)) {
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        if (!file.getFileName().toString().matches("LOG.*|node\\.log|spare\\.tmp|.*\\.so")) {
          zip.putNextEntry(new ZipEntry(cluster.relativize(file).toString()));
          Files.copy(file, zip);
        }
      }
    }
  }
}
