package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies the folder at each step of a restore, as a crash there would leave it. */
class RestoreCrashTest {
  @TempDir Path temporary;

  @Test
  @Tag("long")
  void aCrashAnywhereLeavesTheOldStateOrTheNewOneWhole() throws Exception {
    List<String> steps = new ArrayList<>();
    Path folder = temporary.resolve("follower");
    String oldHash;
    String newHash;
    Snapshot taken;
    try (Replica leader = new Replica(temporary.resolve("leader"));
        Replica follower =
            new Replica(
                folder,
                step -> {
                  Replica.copyTree(folder, temporary.resolve("crash-" + steps.size()));
                  steps.add(step);
                })) {
      Entries.put(leader.state, 300);
      Entries.put(follower.state, 10);
      follower.kept.store().flush();
      oldHash = follower.hash();
      newHash = leader.hash();
      taken = leader.kept.take(Entries.INITIAL);
      assertThat(follower.fetch(taken, leader, Long.MAX_VALUE)).isTrue();
      follower.state.restore(taken);
    }
    assertThat(steps).contains("created db-2", "copied", "opened", "pointed", "removed db-1");
    for (int i = 0; i < steps.size(); i++) {
      String step = steps.get(i);
      Path crashed = temporary.resolve("crash-" + i);
      boolean isNew = i >= steps.indexOf("pointed");
      try (Replica again = new Replica(crashed)) {
        assertThat(again.hash()).as(step).isEqualTo(isNew ? newHash : oldHash);
        assertThat(again.recomputedHash()).as(step).isEqualTo(again.hash());
        assertThat(DurableFiles.names(crashed))
            .as("what is left after " + step)
            .containsExactly(StatePointer.NAME, isNew ? "db-2" : "db-1", "snapshots");
        again.state.restore(taken); // The replica continues with it.
        assertThat(again.hash()).as(step).isEqualTo(newHash);
      }
    }
  }

  @Test
  void aRestoreThatCannotWriteThePointerCanBeRepeated() throws Exception {
    Path folder = temporary.resolve("follower");
    try (Replica leader = new Replica(temporary.resolve("leader"))) {
      Entries.put(leader.state, 3);
      Snapshot taken = leader.kept.take(Entries.INITIAL);
      try (Replica follower = new Replica(folder)) {
        assertThat(follower.fetch(taken, leader, Long.MAX_VALUE)).isTrue();
        Files.createDirectory(folder.resolve(StatePointer.NAME + ".tmp"));
        assertThatThrownBy(() -> follower.state.restore(taken)).isInstanceOf(IOException.class);
      }

      try (Replica again = new Replica(folder)) {
        again.state.restore(taken);
        assertThat(again.recomputedHash()).isEqualTo(leader.hash());
      }
    }
  }

  @Test
  void aCrashWhileASnapshotIsTakenOrDeletedLeavesNoHalfOfIt() throws Exception {
    try (Replica replica = new Replica(temporary.resolve("a"))) {
      Entries.put(replica.state, 50);
      replica.kept.take(Entries.INITIAL);
    }
    Path snapshots = temporary.resolve("a/snapshots");
    // One is being taken and has no manifest yet, one is being deleted and was renamed. Neither is
    // a snapshot.
    Replica.copyTree(snapshots.resolve("50-3"), snapshots.resolve("taking.tmp"));
    Replica.copyTree(snapshots.resolve("50-3"), snapshots.resolve("old-40-3.tmp"));
    try (Replica again = new Replica(temporary.resolve("a"))) {
      assertThat(DurableFiles.names(snapshots)).containsExactly("50-3");
      assertThat(again.kept.parts("50-3")).isPresent();
    }
  }
}
