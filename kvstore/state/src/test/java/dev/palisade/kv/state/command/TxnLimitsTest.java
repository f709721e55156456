package dev.palisade.kv.state.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every replica checks the limits again, so all releases must accept the same flat entries. */
class TxnLimitsTest {
  @ParameterizedTest
  @EnumSource(names = {"FLAT", "PAGED"})
  void aCompareOfTheEmptyKeyIsRefused(Dialect dialect) {
    assertThat(check(0, List.of(), dialect)).isInstanceOf(Limits.Breach.Malformed.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"FLAT", "PAGED"})
  void aComparedKeyCountsOnce(Dialect dialect) {
    List<Step> puts =
        Collections.nCopies(
            4,
            new Step.Put(
                new byte[1], new byte[RequestLimits.ORIGINAL.txnBytes() / 4 - 2], 0L, false));

    assertThat(check(4, puts, dialect)).isNull();
    assertThat(check(5, puts, dialect)).isInstanceOf(Limits.Breach.TooLarge.class);
  }

  private static Limits.@Nullable Breach check(int keyBytes, List<Step> steps, Dialect dialect) {
    Condition absent =
        new Condition.Number(
            Command.KeyRange.ofKey(new byte[keyBytes]),
            Condition.Operator.EQUAL,
            Condition.Field.VERSION,
            0);
    return Limits.check(
        new Request(
            null,
            new Command.Txn(
                new Step.Choice(List.of(absent), steps, List.of()), List.of(), dialect)),
        RequestLimits.ORIGINAL);
  }
}
