package dev.palisade.kv.server;

import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.admin.ObservedNode;
import dev.palisade.kv.admin.StateReadings;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.disk.DiskRoom;
import dev.palisade.proto.kv.BackupState;
import dev.palisade.proto.kv.Headroom;
import dev.palisade.raft.QueueUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A server and its state in RocksDB, as the admin port shows them. */
record ServedNode(PalisadeServer server, RocksState rocks, ServerConfig config)
    implements ObservedNode {
  @Override
  public NodeReadings readings() {
    return server.figures().readings();
  }

  @Override
  public List<QueueUse> queues() {
    return server.queues();
  }

  @Override
  public HealthCheck canary() {
    return server.canary().check();
  }

  @Override
  public StateReadings state() {
    return new StateReadings(
        server.figures().counts(), rocks.figures(), rocks.snapshotTimes(), disk());
  }

  @Override
  public Headroom headroom() {
    return server.figures().headroom();
  }

  @Override
  public Optional<Instant> certificateExpiresAt() {
    return server.certificateExpiresAt();
  }

  @Override
  public Optional<BackupState> backup() {
    return server.figures().backup();
  }

  private StateReadings.Disk disk() {
    DiskRoom room = DiskRoom.of(config.data());
    Space.Measurement space = server.edge().space().measured();
    return new StateReadings.Disk(
        room.sizeBytes(), room.availableBytes(), space.state().usedBytes(), space.quotaBytes());
  }
}
