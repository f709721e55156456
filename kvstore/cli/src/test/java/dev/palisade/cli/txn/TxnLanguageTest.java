package dev.palisade.cli.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.palisade.cli.base.LeaseId;
import dev.palisade.cli.output.BytesText;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.KeyRange;
import dev.palisade.client.Txn;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TxnLanguageTest {
  private static final TxnLanguage PLAIN =
      new TxnLanguage(BytesText.ESCAPED, text -> new FenceToken(text, 1), Assertions::fail);
  private static final TxnLanguage HEX =
      new TxnLanguage(BytesText.HEX, text -> new FenceToken(text, 1), Assertions::fail);

  @Test
  void aValueIsComparedWithAWord() {
    var condition = assertInstanceOf(Condition.Value.class, PLAIN.condition("value(a) = 1"));
    assertEquals(KeyRange.key("a"), condition.keys());
    assertEquals(Txn.Operator.EQUAL, condition.relation());
    assertEquals(Bytes.of("1"), condition.value());
  }

  @Test
  void keysAndValuesWithSpacesAndParenthesesStandInQuotes() {
    var condition =
        assertInstanceOf(
            Condition.Value.class, PLAIN.condition("value( 'job (x) = 1' )!=\"two\\x00 words\""));
    assertEquals(KeyRange.key("job (x) = 1"), condition.keys());
    assertEquals(Txn.Operator.NOT_EQUAL, condition.relation());
    assertEquals(Bytes.of("two\0 words"), condition.value());
  }

  @Test
  void numbersOfAKeyAreComparedWithNumbers() {
    var condition = assertInstanceOf(Condition.Number.class, PLAIN.condition("mod(jobs/7)>41"));
    assertEquals(Txn.Field.MOD_REVISION, condition.field());
    assertEquals(Txn.Operator.GREATER, condition.relation());
    assertEquals(41, condition.number());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "value(a)",
        "value(a) = ",
        "value(a) == 1",
        "value(a) = 1 2",
        "size(a) = 1",
        "value(a b) = 1",
        "value( ) = 1",
        "lease(a) = x",
        "version(a) = many",
        "value(a) = 'open",
        "value(a) = ;"
      })
  void aConditionThatMakesNoSenseIsRefused(String source) {
    assertThrows(IllegalArgumentException.class, () -> PLAIN.condition(source));
  }

  @Test
  void operationsAreApartBySemicolons() {
    List<Operation> operations =
        PLAIN.operations("put a 'x; y'; get b;del c ; del-range d e; range '' z;");
    assertEquals(5, operations.size());
    assertEquals(Bytes.of("x; y"), ((Operation.Put) operations.get(0)).value());
    assertEquals(Bytes.of("b"), ((Operation.Get) operations.get(1)).key());
    assertEquals(KeyRange.key("c"), ((Operation.Delete) operations.get(2)).keys());
    assertEquals(KeyRange.between("d", "e"), ((Operation.Delete) operations.get(3)).keys());
    assertEquals(KeyRange.between("", "z"), ((Operation.Range) operations.get(4)).keys());
    assertTrue(PLAIN.operations(" ; ").isEmpty());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put a",
        "get",
        "get a b",
        "'get' a",
        "move a b",
        "put a b c",
        "del-range a",
        "del --prefix a",
        "del a --limit 1",
        "get a --prefix --from-key",
        "get a --sort-by size",
        "put a b 1 --lease 2",
        "put a --ignore-value --ignore-lease",
        "end",
        "if",
        "if mod(a) = 1; get a; end",
        "if mod(a) = 1; then get a",
        "if mod(a) = 1 then get a; end"
      })
  void anOperationThatMakesNoSenseIsRefused(String source) {
    assertThrows(IllegalArgumentException.class, () -> PLAIN.operations(source));
  }

  @Test
  void keysAndValuesInHexadecimalAreDecodedWithOrWithoutQuotes() {
    List<Operation> operations = HEX.operations("put 6b '76' 10; range '' \"ff\"");
    Operation.Put put = assertInstanceOf(Operation.Put.class, operations.get(0));
    assertEquals(Bytes.of("k"), put.key());
    assertEquals(Bytes.of("v"), put.value());
    Operation.Range range = assertInstanceOf(Operation.Range.class, operations.get(1));
    assertEquals(KeyRange.between(Bytes.EMPTY, Bytes.wrap(new byte[] {(byte) 0xff})), range.keys());
    assertEquals(
        new Condition.Lease(KeyRange.between("a", "b"), Txn.Operator.EQUAL, new LeaseId(10, 0)),
        HEX.condition("lease(61 --to 62) = 10"),
        "a lease is a decimal number");
    assertThrows(IllegalArgumentException.class, () -> HEX.operations("put key value"));
  }

  @Test
  void conditionsInHexadecimalCompareTheBytesAndDecimalNumbers() {
    var value = assertInstanceOf(Condition.Value.class, HEX.condition("value(6b) = '00ff'"));
    assertEquals(KeyRange.key("k"), value.keys());
    assertEquals(Bytes.wrap(new byte[] {0, (byte) 0xff}), value.value());
    var version = assertInstanceOf(Condition.Number.class, HEX.condition("version('6b') > 10"));
    assertEquals(KeyRange.key("k"), version.keys());
    assertEquals(10, version.number());
  }

  @Test
  void keywordsAndFlagsAreTextInThePlaceOfAnArgument() {
    List<Operation> operations =
        PLAIN.operations("put if end; put --lease --prev-kv; del --prefix");
    assertEquals(Bytes.of("end"), ((Operation.Put) operations.get(0)).value());
    assertEquals(Bytes.of("--prev-kv"), ((Operation.Put) operations.get(1)).value());
    assertEquals(KeyRange.key("--prefix"), ((Operation.Delete) operations.get(2)).keys());
  }

  @Test
  void aValueThatLooksLikeTheFlagToKeepItGetsAWarning() {
    List<String> warnings = new ArrayList<>();
    new TxnLanguage(BytesText.ESCAPED, PLAIN.tokens(), warnings::add)
        .operations("put a --ignore-value; put a '--ignore-value'; put a '' --ignore-value");
    assertEquals(1, warnings.size());
  }

  @Test
  void anElseBelongsToTheInnermostOpenIf() {
    Condition a = PLAIN.condition("value(a) = 'x; y'");
    Condition b = PLAIN.condition("mod(b --prefix) < 5");
    Operation inner = new Operation.If(List.of(b), List.of(), PLAIN.operations("get c"));
    assertEquals(
        List.of(
            new Operation.If(List.of(a, b), List.of(inner), List.of()),
            new Operation.Get(Bytes.of("d"))),
        PLAIN.operations(
            "if value(a) = 'x; y'; and mod(b --prefix) < 5; then"
                + " if mod(b --prefix) < 5; then; else get c; end; end; get d"));
  }

  @Test
  void neitherDepthNorLengthOverflowsTheStack() {
    assertThrows(
        IllegalArgumentException.class,
        () -> PLAIN.operations("if mod(a) = 1; then ".repeat(5_000)));
    assertInstanceOf(
        Condition.Value.class, PLAIN.condition("value(\"" + "\\x00".repeat(4_096) + "\") = 1"));
  }
}
