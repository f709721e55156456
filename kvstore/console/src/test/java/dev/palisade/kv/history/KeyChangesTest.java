package dev.palisade.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.KeyValue;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How a page ends, where a real cluster cannot show it cheaply. */
class KeyChangesTest {
  private static final UndoCommand UNDO = new UndoCommand(ByteString.copyFromUtf8("k"), List.of());
  private static final ByteString MEBIBYTE = ByteString.copyFrom(new byte[1 << 20]);

  @Test
  void largeValuesMakeAShortPage() {
    KeyChanges page = KeyChanges.read(written(100), at -> Optional.of(written(at)), 50, UNDO);

    assertThat(page.changes()).hasSize(8);
    assertThat(page.nextRevision()).isEqualTo(92);
  }

  @Test
  void aCompactionDuringTheReadsEndsTheHistory() {
    KeyChanges page =
        KeyChanges.read(
            written(100), at -> Optional.of(written(at)).filter(_ -> at >= 99), 50, UNDO);

    assertThat(page.changes().getLast().undo()).isNull();
    assertThat(page.end()).startsWith("The history before revision 99 is compacted");
  }

  private static GetResponse written(long revision) {
    return GetResponse.newBuilder()
        .setCompactedRevision(0)
        .setKv(
            KeyValue.newBuilder().setModRevision(revision).setVersion(revision).setValue(MEBIBYTE))
        .build();
  }
}
