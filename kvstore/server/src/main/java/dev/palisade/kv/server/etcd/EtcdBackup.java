package dev.palisade.kv.server.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.kv.backup.file.BackupHeader;
import dev.palisade.kv.backup.file.PaddedBackup;
import dev.palisade.kv.etcd.cluster.EtcdVersion;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.server.service.SnapshotFormat;
import dev.palisade.proto.etcd.SnapshotResponse;
import dev.palisade.proto.kv.SaveSnapshotHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The answers of etcd's call Snapshot: the bytes of a backup, which the client only writes to a
 * file.
 */
final class EtcdBackup implements SnapshotFormat<SnapshotResponse> {
  private @Nullable PaddedBackup backup;
  private long remainingBytes;

  @Override
  public SnapshotResponse header(SaveSnapshotHeader header) throws IOException {
    SnapshotManifest manifest =
        SnapshotManifest.decode(header.getManifest().asReadOnlyByteBuffer());
    backup =
        new PaddedBackup(
            new BackupHeader(
                header.getClusterId(), header.getNode(), header.getCreatedMillis(), manifest));
    remainingBytes = backup.bytes();
    return answer(backup.beginning());
  }

  @Override
  public SnapshotResponse chunk(ByteString bytes) {
    Objects.requireNonNull(backup).passed(bytes.asReadOnlyByteBuffer());
    return answer(bytes.asReadOnlyByteBuffer());
  }

  @Override
  public List<SnapshotResponse> trailer() {
    return List.of(answer(Objects.requireNonNull(backup).end()));
  }

  private SnapshotResponse answer(ByteBuffer bytes) {
    remainingBytes -= bytes.remaining();
    return SnapshotResponse.newBuilder()
        .setBlob(UnsafeByteOperations.unsafeWrap(bytes))
        .setRemainingBytes(remainingBytes)
        .setVersion(EtcdVersion.OF_CLUSTER)
        .build();
  }
}
