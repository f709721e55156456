package dev.palisade.kv.state;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.delete;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** States of format 2 that a real run rarely leaves; ConversionTest has those of real runs. */
class Format2StateTest {
  private final MemoryStore old = new MemoryStore();
  private final StateHash hash = new StateHash(0, 0);

  @Test
  void anInterruptedCompactionIsCompleted() {
    version(2, "a", 2, 1);
    version(3, "a", 2, 2);
    version(4, "b", 4, 1);
    version(5, "b", 0, 0);
    version(6, "a", 2, 3);
    position(6, 5);
    TestMachine same = new TestMachine();
    same.run(put("a", "v"));
    same.run(put("a", "v"));
    same.run(put("b", "v"));
    same.run(delete("b"));
    same.run(put("a", "v"));
    same.run(new Command.Compact(5));

    KvStateMachine converted = new KvStateMachine(convert());

    assertThat(converted.stateHash())
        .isEqualTo(converted.recomputeHash())
        .isEqualTo(same.machine.stateHash());
  }

  @Test
  void aRowThatIsNotInTheHashIsDamage() {
    version(2, "a", 2, 1);
    position(2, 0);
    version(2, "b", 2, 1);

    assertThatThrownBy(this::convert)
        .isInstanceOf(StateDamagedException.class)
        .hasMessageContaining("its rows hash to");
  }

  @Test
  void aGapInTheHistoryIsDamage() {
    version(2, "a", 2, 1);
    version(4, "a", 2, 3);
    position(4, 0);

    assertThatThrownBy(this::convert)
        .isInstanceOf(StateDamagedException.class)
        .hasMessageContaining("revision 3");
  }

  private Store convert() {
    MemoryStore converted = new MemoryStore();
    Format2State.open(old).convertInto(converted);
    return converted;
  }

  /** The number 0 makes it a tombstone. */
  private void version(long revision, String key, long created, long number) {
    byte[] value = bytes(number == 0 ? "" : "v");
    ByteBuffer row = ByteBuffer.allocate(35 + key.length() + value.length);
    row.put((byte) (number == 0 ? 1 : 0)).putLong(1_000 * (revision - 1));
    row.putLong(created).putLong(number).putLong(0);
    row.putShort((short) key.length()).put(bytes(key)).put(value);
    byte[] rowKey = ByteBuffer.allocate(13).put((byte) 4).putLong(revision).array();
    hash.add(rowKey[0], rowKey, row.array());
    write(rowKey, row.array());
  }

  private void position(long revision, long compacted) {
    ByteBuffer row = ByteBuffer.allocate(65).putLong(revision).putLong(revision);
    row.putLong(compacted).putLong(1_000 * Math.max(0, compacted - 1)).putLong(1_000 * revision);
    row.putLong(hash.sum1()).putLong(hash.sum2()).put((byte) 1).putLong(1);
    write(Layout.POSITION_KEY, row.array());
  }

  private void write(byte[] key, byte[] row) {
    Batch batch = new Batch();
    batch.put(key, row);
    old.write(batch);
  }
}
