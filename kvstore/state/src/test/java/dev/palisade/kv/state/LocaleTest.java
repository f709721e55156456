package dev.palisade.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.model.NaiveModel;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The machines of a cluster may speak different languages. */
@Isolated("it changes the default locale of the JVM")
class LocaleTest {
  private static final Bounds LIMITS = SmallBounds.of(4, 8 << 20, 64 << 20, 5, 8, 4_000);

  /** Sessions keep refusals for retries, so their texts are part of the state. */
  @Test
  void replicasAgreeWhateverTheirLocales() {
    NaiveModel model = new NaiveModel(LIMITS);
    RandomRequests requests = new RandomRequests(new Random(1), model);
    KvStateMachine one = new KvStateMachine(new MemoryStore(), LIMITS);
    KvStateMachine other = new KvStateMachine(new MemoryStore(), LIMITS);
    Locale before = Locale.getDefault();
    try {
      for (long index = 1; index <= 2_000; index++) {
        Request request = requests.next();
        Entry entry = TestMachine.entry(index, index, request);
        Locale.setDefault(Locale.ROOT);
        one.apply(List.of(entry));
        model.apply(new EntryId(index, 1), index, request);
        Locale.setDefault(Locale.forLanguageTag("ar-EG")); // It has digits of its own.
        other.apply(List.of(entry));
        assertThat(other.stateHash()).as("after %s", request).isEqualTo(one.stateHash());
      }
    } finally {
      Locale.setDefault(before);
    }
  }
}
