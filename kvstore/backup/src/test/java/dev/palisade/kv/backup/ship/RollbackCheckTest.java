package dev.palisade.kv.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.Names;
import dev.palisade.kv.backup.rollback.ArchiveEnd;
import dev.palisade.kv.backup.rollback.OwnPast;
import dev.palisade.kv.backup.rollback.RollbackCheck;
import dev.palisade.kv.backup.targets.CheckFile;
import dev.palisade.kv.state.store.TermStart;
import dev.palisade.raft.Entry;
import dev.palisade.raft.core.Event.Restrained;
import dev.palisade.raft.log.format.EntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check against an archive that the real shipper has written. */
class RollbackCheckTest extends BackupRig {
  private final Path note;

  RollbackCheckTest(@TempDir Path folder) {
    note = folder.resolve("archive-check");
  }

  @Test
  void aCurrentNodeMayLeadAndNeverLooksAgain() throws IOException {
    Started node = new Started(leader.copy(), false);
    assertThat(node.after(1)).isEqualTo(Restrained.NOT);

    write(5, leader);
    target.requests.clear();

    assertThat(node.after(100)).isEqualTo(Restrained.NOT);
    assertThat(target.requests).isEmpty();
    assertThat(note).doesNotExist();
  }

  @Test
  void anOlderCopyWaitsAlsoAfterARestartWithoutTheArchive() throws IOException {
    FakeNode copy = olderCopy();
    Started node = new Started(copy, false);
    assertThat(node.after(60)).isEqualTo(behind());
    assertThat(node.check.awaited().map(ArchiveEnd::index)).contains(leader.appliedIndex());

    target.isAway = true;
    assertThat(new Started(copy, false).after(60)).isEqualTo(behind());
    target.isAway = false;
    target.objects.clear();
    assertThat(new Started(copy, false).after(60)).isEqualTo(behind());

    assertThat(new CheckFile(note, "another-target").load()).isEmpty();
  }

  @Test
  void aLaggingFollowerIsFreeOnceItHasTheEntry() throws IOException {
    FakeNode follower = olderCopy();
    Started node = new Started(follower, false);
    assertThat(node.after(1)).isEqualTo(behind());
    assertThat(node.check.awaited()).isEmpty();

    write(3, leader);
    follower.log.putAll(leader.log);
    follower.dropLog();
    target.isAway = true;

    assertThat(node.after(1)).isEqualTo(Restrained.NOT);
    assertThat(note).doesNotExist();
  }

  @Test
  void aSilentTargetDelaysBrieflyAndALateLookStopsAClusterThatHasGoneOn() throws IOException {
    FakeNode copy = olderCopy();
    target.isAway = true;
    Started node = new Started(copy, false);
    assertThat(node.after(9)).isEqualTo(RollbackCheck.AT_START);
    assertThat(node.after(2)).isEqualTo(Restrained.NOT);
    assertThat(node.check.silence()).contains("away");
    copy.lead();
    copy.knowsLeader = true;
    write(20, copy);
    copy.dropLog();

    Started again = new Started(copy, false);
    assertThat(again.after(1)).isEqualTo(Restrained.NOT);
    target.isAway = false;

    assertThat(again.after(60)).isEqualTo(behind());
    assertThat(again.check.silence()).isEmpty();
  }

  @Test
  void aNodeThatFindsALeaderDoesNotWaitForTheTarget() throws IOException {
    target.isAway = true;

    assertThat(new Started(leader.copy(), false, true).after(1)).isEqualTo(Restrained.NOT);
  }

  @Test
  void aCloneThatHasItsOwnHistoryRestartsAlsoWhenThePiecesHaveExpired() throws IOException {
    FakeNode clone = leader.copy();
    clone.lead();
    write(5, leader);
    assertThat(new Started(clone, false).after(1)).isEqualTo(Restrained.NOT);

    target.objects.remove(target.names(Names.LOG).get(target.names(Names.LOG).size() - 5));

    assertThat(new Started(clone, false).after(60)).isEqualTo(Restrained.NOT);
  }

  @Test
  void aMemberOfARunningClusterIsFreeAlthoughACloneHasTheArchive() throws IOException {
    Started node = new Started(olderCopy(), false, true);

    assertThat(node.after(1)).isEqualTo(behind());
    assertThat(node.after(5)).isEqualTo(Restrained.NOT);
  }

  @Test
  void aRestoreOfAnEarlierMomentServesAndIsGuardedOnceTheArchiveIsItsOwn() throws IOException {
    FakeNode restored = olderCopy();
    assertThat(new Started(restored, true).after(1)).isEqualTo(Restrained.NOT);
    Started again = new Started(restored, false);
    assertThat(again.after(60)).isEqualTo(Restrained.NOT);

    target.objects.clear();
    again.after(31);

    assertThat(note).doesNotExist();
  }

  private FakeNode olderCopy() throws IOException {
    FakeNode copy = leader.copy();
    write(5, leader);
    return copy;
  }

  private Restrained behind() {
    return new Restrained(false, leader.appliedIndex());
  }

  /** A process on the folder of a node. */
  private final class Started implements OwnPast {
    private final FakeNode node;
    private final Position start;
    private final boolean isRestored;
    private final RollbackCheck check;
    private Restrained restraint = RollbackCheck.AT_START;

    Started(FakeNode node, boolean isRestored) {
      this(node, isRestored, node.leads);
    }

    Started(FakeNode node, boolean isRestored, boolean knowsLeader) {
      this.node = node;
      this.isRestored = isRestored;
      node.knowsLeader = knowsLeader;
      Entry last = EntryCodec.decode(node.log.lastEntry().getValue());
      start = new Position(last.id().index(), last.id().term(), last.hlc());
      check =
          new RollbackCheck(
              this,
              _ -> target,
              RollbackCheckTest.this,
              new CheckFile(note, "target"),
              now -> restraint = now);
    }

    Restrained after(int seconds) throws IOException {
      for (int i = 0; i < seconds; i++) {
        pass(1);
        check.tick();
        check.look();
      }
      return restraint;
    }

    @Override
    public Position start() {
      return start;
    }

    @Override
    public boolean isRestored() {
      return isRestored;
    }

    @Override
    public long identity() {
      return 1;
    }

    @Override
    public Optional<ByteBuffer> logged(long index) {
      return Optional.ofNullable(node.log.get(index));
    }

    @Override
    public long appliedIndex() {
      return node.appliedIndex();
    }

    @Override
    public List<TermStart> termStarts() {
      return node.termStarts();
    }

    @Override
    public boolean knowsLeader() {
      return node.knowsLeader;
    }
  }
}
