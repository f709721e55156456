package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.Scratch;
import dev.palisade.kv.state.store.ScratchFullException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchFilesTest {
  @Test
  void filesShareABudgetAndLeaveNothingBehind(@TempDir Path folder) {
    ScratchFiles files = new ScratchFiles(folder, 10);
    try (Scratch one = files.open();
        Scratch other = files.open()) {
      one.append(new byte[4]);
      long at = one.append(new byte[] {1, 2, 3});

      assertThatThrownBy(() -> other.append(new byte[4])).isInstanceOf(ScratchFullException.class);
      assertThat(one.read(at + 1, 2)).containsExactly(2, 3);
      assertThat(folder).isEmptyDirectory();
    }
    try (Scratch next = files.open()) {
      assertThat(next.append(new byte[10])).isZero();
    }
  }
}
