package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void aSyncOfAFolderThatIsGoneFails() throws IOException {
    Path gone = Files.createDirectory(folder.resolve("gone"));
    DurableFiles.sync(gone);
    Files.delete(gone);
    assertThatThrownBy(() -> DurableFiles.sync(gone)).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void aWriteThatFailsKeepsTheOldFileAndLeavesNoDraft() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "old");
    DurableFiles.Content broken =
        out -> {
          out.write(new byte[1 << 20]);
          throw new IOException("no space");
        };

    assertThatThrownBy(() -> DurableFiles.replace(file, folder.resolve("draft"), broken))
        .hasMessage("no space");
    assertThat(file).hasContent("old");
    assertThat(DurableFiles.names(folder)).containsExactly("file");
  }

  @Test
  void aFileIsReplacedAtOnceAndLeavesNoDraft() throws IOException {
    Path file = folder.resolve("pointer");
    DurableFiles.replace(file, ByteBuffer.wrap("one".getBytes(StandardCharsets.UTF_8)));
    DurableFiles.replace(file, ByteBuffer.wrap("two".getBytes(StandardCharsets.UTF_8)));
    assertThat(file).hasContent("two");
    assertThat(DurableFiles.names(folder)).containsExactly("pointer");
  }
}
