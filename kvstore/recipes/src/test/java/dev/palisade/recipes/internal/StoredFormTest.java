package dev.palisade.recipes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.Bytes;
import dev.palisade.client.Hlc;
import dev.palisade.client.KeyValue;
import dev.palisade.recipes.jobs.JobRecord;
import dev.palisade.recipes.shards.ShardOwner;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredFormTest {
  @Test
  void aRecordIsReadableJsonWithAVersion() {
    Instant due = Instant.parse("2027-01-08T06:00:00Z");
    JobRecord record =
        new JobRecord(due, JobRecord.Outcome.DONE, "a<b", due, due.plusMillis(5), 1, null, null);
    String text =
        """
        {"version":1,"due":"2027-01-08T06:00:00Z","outcome":"done","worker":"a<b",\
        "started":"2027-01-08T06:00:00Z","ended":"2027-01-08T06:00:00.005Z","attempt":1}""";

    assertThat(StoredForm.write(record)).isEqualTo(text);
    assertThat(StoredForm.read(pair(text), JobRecord.class)).isEqualTo(record);
  }

  @Test
  void aLaterLibraryMayAddFieldsButAnotherVersionIsRefused() {
    String owner = "{\"version\":%d,\"member\":\"a\",\"address\":\"\",\"rack\":3}";

    assertThat(StoredForm.read(pair(owner.formatted(1)), ShardOwner.class).member()).isEqualTo("a");
    assertThatThrownBy(() -> StoredForm.read(pair(owner.formatted(2)), ShardOwner.class))
        .hasMessageContaining("key 'k' has version 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pod-3", "[]", "{}", "{\"version\":1}", "{\"version\":1,\"member\""})
  void anotherValueIsRefusedWithItsKey(String text) {
    assertThatThrownBy(() -> StoredForm.read(pair(text), ShardOwner.class))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("key 'k' does not have the form");
  }

  private static KeyValue pair(String text) {
    return new KeyValue(Bytes.of("k"), Bytes.of(text), 2, 2, 1, new Hlc(0), 0);
  }
}
