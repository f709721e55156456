package dev.palisade.compatibility.stored;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.rocks.RocksStore;
import dev.palisade.kv.rocks.StateInspection;
import dev.palisade.kv.server.bootstrap.NodeFolder;
import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.OutcomeCodec;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.TableCensus;
import dev.palisade.proto.etcd.AuthFile;
import dev.palisade.proto.etcd.ElectionFile;
import dev.palisade.proto.etcd.KvFile;
import dev.palisade.proto.etcd.LeaseFile;
import dev.palisade.proto.etcd.LockFile;
import dev.palisade.proto.etcd.MaintenanceFile;
import dev.palisade.proto.etcd.Member;
import dev.palisade.proto.etcd.MvccFile;
import dev.palisade.proto.etcd.WatchFile;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Membership;
import dev.palisade.raft.log.LogInspection;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.runtime.ReadOnlyDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * All that this package needs of Palisade's classes, in terms of bytes and text. When one of them
 * moves, only this file changes. In the tests they are today's classes; in the recorder they are
 * those of the release.
 */
final class Internals {
  private static final HexFormat HEX = HexFormat.of();

  /** Codes are below this, so that each is also a varint of one byte. */
  private static final int CODES = 128;

  /** More than the shortest request or outcome of any kind has. */
  private static final int SHORTEST_BYTES = 64;

  private Internals() {}

  /** A state machine in memory, with the limits of a cluster. */
  static final class Machine {
    private final Store store = new MemoryStore();
    private final KvStateMachine machine;

    /** Starts with these rows, in hexadecimal digits. */
    Machine(Map<String, String> rows) {
      Batch batch = new Batch();
      rows.forEach((key, value) -> batch.put(HEX.parseHex(key), HEX.parseHex(value)));
      store.write(batch);
      machine = new KvStateMachine(store);
    }

    /** The encoded outcome of each entry; empty for an entry that is not a command. */
    List<ByteString> apply(List<LogEntry> entries) {
      List<Entry> all = entries.stream().map(Internals::entryOf).toList();
      List<ByteString> outcomes = new ArrayList<>();
      while (outcomes.size() < all.size()) {
        for (Outcome outcome : machine.apply(all.subList(outcomes.size(), all.size()))) {
          boolean isCommand = entries.get(outcomes.size()).kind() == LogEntry.COMMAND;
          outcomes.add(
              isCommand ? ByteString.copyFrom(OutcomeCodec.encode(outcome)) : ByteString.EMPTY);
        }
      }
      return outcomes;
    }

    String stateHash() {
      return HEX.formatHex(machine.stateHash());
    }

    SortedMap<String, String> rows() {
      return rowsOf(store);
    }
  }

  private static Entry entryOf(LogEntry entry) {
    return new Entry(
        new EntryId(entry.index(), entry.term()),
        EntryKind.ofCode(entry.kind()),
        entry.hlc(),
        entry.payload().asReadOnlyByteBuffer());
  }

  /** The flushed rows of a data folder, in hexadecimal digits. */
  static SortedMap<String, String> rowsOf(Path dataFolder) throws IOException {
    try (Store store = RocksStore.view(StateInspection.database(dataFolder))) {
      return rowsOf(store);
    }
  }

  private static SortedMap<String, String> rowsOf(Store store) {
    SortedMap<String, String> rows = new TreeMap<>();
    try (Store.Cursor cursor =
        store.scan(new byte[] {0}, new byte[] {(byte) 0xff}, Store.Direction.ASCENDING)) {
      for (; cursor.valid(); cursor.next()) {
        rows.put(HEX.formatHex(cursor.key()), HEX.formatHex(cursor.value()));
      }
    }
    return rows;
  }

  /** The entries in the log of a data folder. */
  static List<LogEntry> entriesOf(Path dataFolder) throws IOException {
    List<LogEntry> entries = new ArrayList<>();
    LogInspection.run(
        new ReadOnlyDisk(dataFolder.resolve("log")),
        item -> {
          if (item.content() instanceof LogInspection.Content.Stored(Entry entry)) {
            EntryId id = entry.id();
            ByteString payload = ByteString.copyFrom(entry.payload().duplicate());
            entries.removeIf(replaced -> replaced.index() >= id.index());
            entries.add(
                new LogEntry(id.index(), id.term(), entry.kind().code(), entry.hlc(), payload));
          }
        });
    return entries;
  }

  /**
   * What {@code cluster.properties} in this folder says. The commands that read the file would also
   * call its ports and signal its processes, which may be somebody else's by now.
   */
  static List<String> localCluster(Path folder) throws IOException {
    ClusterFile file = ClusterFile.read(folder).orElseThrow();
    List<String> lines = new ArrayList<>(List.of("cluster " + file.clusterId()));
    for (ClusterFile.Node node : file.nodes()) {
      lines.add(
          "node %d: clients %s, peers %s, founder %b, member %b, log %b, process %s"
              .formatted(
                  node.number(),
                  node.clientEndpoint(),
                  node.peerEndpoint(),
                  node.isFounder(),
                  node.isThere(),
                  node.hasLog(),
                  node.process().map(each -> each.pid() + " " + each.birth()).orElse("none")));
      node.etcdEndpoint().ifPresent(at -> lines.add("node " + node.number() + ": etcd " + at));
    }
    return lines;
  }

  /** What {@code bootstrap/identity} in this data folder says. Only that file has the charter. */
  static String founding(Path dataFolder) throws IOException {
    try (NodeFolder folder = new NodeFolder(dataFolder)) {
      Identity identity = folder.identity();
      Charter charter = Objects.requireNonNull(identity.charter(), "the charter in " + dataFolder);
      return "cluster %d, node %d, first members %s, founders %s, token '%s', data '%s'"
          .formatted(
              identity.clusterId(),
              identity.self().value(),
              hexOf(identity.initial()),
              hexOf(charter.members()),
              charter.token(),
              charter.fingerprint());
    }
  }

  private static String hexOf(Membership members) {
    return HEX.formatHex(ByteString.copyFrom(MembershipCodec.encode(members)).toByteArray());
  }

  /** Every setting with its default; empty if it has none. */
  static Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    for (ConfigKey key : ConfigKey.values()) {
      settings.put(key.key(), Objects.requireNonNullElse(key.standard(), ""));
    }
    return settings;
  }

  /** The descriptor of {@code kv.proto}. */
  static byte[] schema() {
    return Operation.getDescriptor().getFile().toProto().toByteArray();
  }

  /** The content of {@link Fixture#ETCD_SCHEMA}. */
  static byte[] etcdSchema() {
    FileDescriptorSet.Builder files = FileDescriptorSet.newBuilder();
    List.of(
            MvccFile.getDescriptor(),
            KvFile.getDescriptor(),
            WatchFile.getDescriptor(),
            LeaseFile.getDescriptor(),
            LockFile.getDescriptor(),
            ElectionFile.getDescriptor(),
            AuthFile.getDescriptor(),
            Member.getDescriptor().getFile(),
            MaintenanceFile.getDescriptor())
        .forEach(file -> files.addFile(file.toProto()));
    return files.build().toByteArray();
  }

  /** Every kind of entry, command, outcome and row of this code, as {@link Coverage} names it. */
  static List<String> kinds() {
    List<String> kinds = new ArrayList<>();
    Arrays.stream(EntryKind.values()).forEach(kind -> kinds.add("entry kind " + kind.code()));
    for (int code = 0; code < CODES; code++) {
      Consumer<byte[]> requests = bytes -> RequestCodec.decode(ByteBuffer.wrap(bytes));
      // A change of roles with a version has eight bytes, and then the code of another command.
      if (decodes(requests, 1, 0, code)
          || decodes(requests, 1, 0, code, 0, 0, 0, 0, 0, 0, 0, 0, 46)) {
        kinds.add("command " + code);
      }
      if (decodes(OutcomeCodec::decode, 1, code)) {
        kinds.add("outcome " + code);
      }
      if (isTable(code)) {
        kinds.add("table " + code);
      }
    }
    number(kinds, "fenced for reason", Outcome.Fenced.Reason.values().length);
    number(kinds, "denied for reason", Outcome.Denied.Reason.values().length);
    number(kinds, "row of a fence of kind", Outcome.FenceKind.values().length);
    number(kinds, "row of a place in mode", LockShare.Mode.values().length);
    number(kinds, "credential", recordsOf(Credential.class));
    return kinds;
  }

  private static int recordsOf(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).mapToInt(Internals::recordsOf).sum()
        : 1;
  }

  private static void number(List<String> kinds, String name, int count) {
    for (int code = 0; code < count; code++) {
      kinds.add(name + " " + code);
    }
  }

  /** Whether the decoder accepts these bytes with some zeros, and perhaps a 1, after them. */
  private static boolean decodes(Consumer<byte[]> decoder, int... head) {
    for (int length = head.length; length < SHORTEST_BYTES; length++) {
      byte[] bytes = new byte[length];
      for (int i = 0; i < head.length; i++) {
        bytes[i] = (byte) head[i];
      }
      byte[] endingInOne = Arrays.copyOf(bytes, length + 1);
      endingInOne[length] = 1;
      if (accepts(decoder, bytes) || accepts(decoder, endingInOne)) {
        return true;
      }
    }
    return false;
  }

  private static boolean accepts(Consumer<byte[]> decoder, byte[] bytes) {
    try {
      decoder.accept(bytes);
      return true;
    } catch (MalformedPayloadException _) {
      return false;
    }
  }

  private static boolean isTable(int code) {
    try (Store store = new MemoryStore()) {
      Batch batch = new Batch();
      batch.put(new byte[] {(byte) code, 0}, new byte[0]);
      store.write(batch);
      return TableCensus.of(store).stream().anyMatch(table -> table.rows() > 0);
    }
  }
}
