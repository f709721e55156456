package dev.palisade.fuzz;

import com.sun.management.ThreadMXBean;
import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.internal.tls.CertificateDecoder;
import dev.palisade.kv.backup.file.BackupDecoder;
import dev.palisade.kv.edge.wire.OperationDecoder;
import dev.palisade.kv.etcd.gateway.HttpDecoder;
import dev.palisade.kv.etcd.gateway.JsonDecoder;
import dev.palisade.kv.etcd.kv.TxnDecoder;
import dev.palisade.kv.migration.database.DatabaseDecoder;
import dev.palisade.kv.migration.log.EtcdLogDecoder;
import dev.palisade.kv.rocks.ManifestDecoder;
import dev.palisade.kv.server.SettingsDecoder;
import dev.palisade.kv.state.OutcomeDecoder;
import dev.palisade.kv.state.RequestDecoder;
import dev.palisade.raft.log.LogDecoder;
import dev.palisade.raft.transport.BeatDecoder;
import dev.palisade.raft.transport.DescriptionDecoder;
import dev.palisade.raft.transport.PeerFrameDecoder;
import dev.palisade.raft.transport.SnapshotFrameDecoder;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Locale;

/** Every decoder of bytes from outside. */
enum Target {
  /** The files of a log. */
  LOG(new LogDecoder()),
  /** The log of etcd, with its members. */
  ETCD_LOG(new EtcdLogDecoder()),
  /** What a client sends, up to the state machine. */
  OPERATION(new OperationDecoder()),
  /** A connection of HTTP/1 or HTTP/2 to the etcd port. */
  ETCD_HTTP(new HttpDecoder()),
  /** A request of etcd's API in JSON. */
  ETCD_JSON(new JsonDecoder()),
  /** A transaction of etcd's API, through its translation, up to its answer. */
  ETCD_TXN(new TxnDecoder()),
  /** The payload of a log entry with a command. */
  REQUEST(new RequestDecoder()),
  /** An answer that a session keeps. */
  OUTCOME(new OutcomeDecoder()),
  /** What a peer sends. */
  PEER(new PeerFrameDecoder()),
  /** What a peer's failure detector sends. */
  BEAT(new BeatDecoder()),
  /** What a peer sends while a snapshot is fetched. */
  TRANSFER(new SnapshotFrameDecoder()),
  /** What a peer answers to a node without ids. */
  BOOTSTRAP(new DescriptionDecoder()),
  /** The description of a snapshot. */
  MANIFEST(new ManifestDecoder()),
  /** A backup, encrypted or not. */
  BACKUP(new BackupDecoder()),
  /** A database of etcd, up to the state that it becomes. */
  ETCD_DATABASE(new DatabaseDecoder()),
  /** The certificates that the other side of a handshake shows. */
  CERTIFICATES(new CertificateDecoder()),
  /** The settings of a server. */
  SETTINGS(new SettingsDecoder()),
  /** A history as Jepsen writes it. */
  EDN(new HistoryDecoder(HistoryFormat.EDN)),
  /** A history as JSON lines. */
  JSON(new HistoryDecoder(HistoryFormat.JSONL)),
  /** The log of an old Jepsen run. */
  JEPSEN_LOG(new HistoryDecoder(HistoryFormat.ETCD));

  /** Far above what any decoder needs for a short input, and far below what a length can claim. */
  private static final long MOST_BYTES = 32 << 20;

  private static final int MOST_BYTES_FOR_EACH_BYTE = 4_096;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final Decoder decoder;

  Target(Decoder decoder) {
    this.decoder = decoder;
  }

  /** The name on the command line, and of the file with its inputs. */
  String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Target named(String key) {
    return Arrays.stream(values())
        .filter(each -> each.key().equals(key))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown target '%s'; expected one of %s"
                        .formatted(key, Arrays.stream(values()).map(Target::key).toList())));
  }

  Decoder decoder() {
    return decoder;
  }

  /**
   * Decodes an input, and checks that its length and not a number in it bounds the memory.
   *
   * @return whether it was accepted
   */
  boolean accepts(byte[] input) throws IOException {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    boolean accepted = decoder.accepts(input);
    long most = MOST_BYTES + (long) MOST_BYTES_FOR_EACH_BYTE * input.length;
    if (THREADS.getCurrentThreadAllocatedBytes() - before > most) {
      // The first time counts the loading of classes too.
      before = THREADS.getCurrentThreadAllocatedBytes();
      accepted = decoder.accepts(input);
      long bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
      Decoder.check(
          bytes <= most,
          "an input of %,d bytes took %,d bytes of memory".formatted(input.length, bytes));
    }
    return accepted;
  }
}
