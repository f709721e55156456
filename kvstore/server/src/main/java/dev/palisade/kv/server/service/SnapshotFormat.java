package dev.palisade.kv.server.service;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.SaveSnapshotHeader;
import dev.palisade.proto.kv.SaveSnapshotResponse;
import java.io.IOException;
import java.util.List;

/** Puts the parts of one snapshot into the messages of an API. */
public interface SnapshotFormat<R> {
  SnapshotFormat<SaveSnapshotResponse> NATIVE =
      new SnapshotFormat<>() {
        @Override
        public SaveSnapshotResponse header(SaveSnapshotHeader header) {
          return SaveSnapshotResponse.newBuilder().setHeader(header).build();
        }

        @Override
        public SaveSnapshotResponse chunk(ByteString bytes) {
          return SaveSnapshotResponse.newBuilder().setChunk(bytes).build();
        }
      };

  R header(SaveSnapshotHeader header) throws IOException;

  R chunk(ByteString bytes);

  /** What follows the last chunk. */
  default List<R> trailer() {
    return List.of();
  }
}
