package dev.palisade.kv.server.etcd;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.auth.EtcdUsers;
import dev.palisade.kv.etcd.cluster.EtcdVersion;
import dev.palisade.kv.migration.database.EtcdExport;
import dev.palisade.kv.server.service.StateEncoder;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.etcd.SnapshotResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** The answers of etcd's call Snapshot, with a file that etcd's tools check and restore. */
final class EtcdFileStream extends OutputStream {

  private static final int CHUNK_BYTES = 256 << 10;

  private final StateEncoder.Sink<SnapshotResponse> client;
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
  private long remainingBytes;

  private EtcdFileStream(long bytes, StateEncoder.Sink<SnapshotResponse> client) {
    this.client = client;
    remainingBytes = bytes;
  }

  /** A {@link StateEncoder}. */
  static void encode(Store snapshot, Runnable pause, StateEncoder.Sink<SnapshotResponse> client)
      throws IOException {
    EtcdUsers users = EtcdExport.usersOf(snapshot, null).users();
    try (EtcdExport export = new EtcdExport(snapshot, users, false, pause)) {
      export.writeTo(new EtcdFileStream(export.bytes(), client));
    }
  }

  @Override
  public void write(int octet) throws IOException {
    write(new byte[] {(byte) octet}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int part = Math.min(length - done, chunk.remaining());
      chunk.put(bytes, from + done, part);
      done += part;
      remainingBytes -= part;
      if (!chunk.hasRemaining() || remainingBytes == 0) {
        ByteString blob = ByteString.copyFrom(chunk.flip());
        chunk.clear();
        client.send(
            SnapshotResponse.newBuilder()
                .setBlob(blob)
                .setRemainingBytes(remainingBytes)
                .setVersion(EtcdVersion.OF_CLUSTER)
                .build(),
            blob.size());
      }
    }
  }
}
