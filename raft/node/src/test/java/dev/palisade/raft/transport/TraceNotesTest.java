package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.replica.spi.TracedEntry;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceNotesTest {
  private static final String SPAN = "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01";
  private static final PeerFrame FRAME = PeerFrame.getDefaultInstance();

  @Test
  void theNextFrameCarriesUpToSixteenNotesAndTheOneAfterItNone() {
    List<TracedEntry> traced =
        LongStream.rangeClosed(1, 20)
            .mapToObj(index -> new TracedEntry(new EntryId(index, 3), SPAN))
            .toList();
    TraceNotes notes = new TraceNotes();
    traced.forEach(notes::add);
    assertThat(TraceNotes.of(notes.attachTo(FRAME))).isEqualTo(traced.subList(0, 16));
    assertThat(notes.attachTo(FRAME)).isSameAs(FRAME);
  }

  @ParameterizedTest
  @ValueSource(ints = {70, 17 * 71})
  void aPartOfANoteOrTooManyAreRefused(int bytes) {
    PeerFrame frame = FRAME.toBuilder().setTraced(ByteString.copyFrom(new byte[bytes])).build();
    assertThatIllegalArgumentException().isThrownBy(() -> TraceNotes.of(frame));
  }
}
