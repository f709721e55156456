package dev.palisade.kv.migration.bbolt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BoltFileTest {
  private static final int PAGE = 4_096;
  private static final int ROWS = 12;

  @TempDir private Path folder = Path.of("");
  private ByteBuffer bytes = ByteBuffer.allocate(0);

  /** Pages 3 to 5 are leaves, 6 is their branch, and 7 lists the buckets. */
  @BeforeEach
  void write() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new BoltWriter(
            Map.of(
                "b",
                rows -> {
                  for (int i = 0; i < ROWS; i++) {
                    rows.put(new byte[] {(byte) ('a' + i)}, new byte[1_000]);
                  }
                }))
        .writeTo(out);
    bytes = ByteBuffer.wrap(out.toByteArray()).order(ByteOrder.LITTLE_ENDIAN);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "6 | 24 | 6 | is used twice, or is part of a cycle",
        "6 | 40 | 3 | is used twice",
        "6 | 24 | 99 | refers to page 99 of 8",
        "6 | 24 | 2 | neither a branch nor a leaf",
        "4 | 0 | 5 | page 4 of bucket 'b' has an invalid header",
        "4 | 15 | 127 | invalid header",
        "4 | 10 | 0 | is empty",
        "4 | 10 | 3 | invalid element",
        "4 | 24 | 0 | a key of 0 bytes",
        "4 | 31 | 127 | beyond its end",
        "4 | 80 | 1 | out of order",
        "7 | 16 | 0 | the list of buckets has an invalid element"
      })
  void damageIsNamed(int page, int offset, byte value, String cause) {
    bytes.put(page * PAGE + offset, value);

    assertThatThrownBy(this::keys).isInstanceOf(IOException.class).hasMessageContaining(cause);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void oneMetaPageIsEnough(int damaged) throws IOException {
    bytes.put(damaged * PAGE + 25, (byte) 1);
    assertThat(keys()).isEqualTo("abcdefghijkl");

    bytes.put((1 - damaged) * PAGE + 25, (byte) 1);
    assertThatThrownBy(this::keys).hasMessageContaining("neither meta page");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theLaterTransactionCounts(int page) throws IOException {
    try (BoltFile before = open()) {
      assertThat(before.hasChanged()).isFalse();
      ByteBuffer meta = bytes.slice(page * PAGE + 16, 64).order(ByteOrder.LITTLE_ENDIAN);
      meta.putLong(16, 77).putLong(48, 9).putLong(56, BoltLayout.checksum(meta));

      assertThatThrownBy(this::keys).hasMessageContaining("refers to page 77");
      assertThat(before.hasChanged()).isTrue();
    }
  }

  private BoltFile open() throws IOException {
    return BoltFile.open(Files.write(folder.resolve("db"), bytes.array()));
  }

  private String keys() throws IOException {
    StringBuilder keys = new StringBuilder();
    try (BoltFile file = open()) {
      file.forEach("b", (key, _) -> keys.append(new String(key, UTF_8)));
    }
    return keys.toString();
  }
}
