package dev.palisade.kv.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.Base;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeeperTest extends BackupRig {

  static Stream<Arguments> damages() {
    return Stream.of("lose", "cut", "flip")
        .flatMap(
            how ->
                Stream.of("bases/", "-same", "-own", "log/0000000000000007")
                    .map(what -> Arguments.of(how, what)));
  }

  @ParameterizedTest
  @MethodSource("damages")
  void damageIsToldAndRepaired(String how, String what) throws IOException {
    damage(how, what, leader);

    write(35, leader);

    assertSaid("the archive is damaged");
    assertRestores(leader);
    assertThat(leader.keeper.repairs()).isOne();
  }

  @ParameterizedTest
  @MethodSource("damages")
  void aNewLeaderWithoutTheLogRepairsIt(String how, String what) throws IOException {
    write(30, leader);
    FakeNode next = leader.follower(target);
    next.lead();
    next.dropLog();
    damage(how, what, next);

    write(35, next);

    assertSaid("the archive is damaged");
    assertRestores(next);
  }

  @ParameterizedTest
  @ValueSource(strings = {"bases/", "-same", "log/0000000000000007"})
  void whatTheLeaderStillHasIsSentAgainAndNoMomentIsLost(String what) throws IOException {
    long from = leader.keeper.restorable().fromHlc();
    String name = damage("lose", what, leader);

    write(45, leader);

    assertThat(target.objects).containsKey(name);
    assertThat(leader.keeper.restorable().fromHlc()).isEqualTo(from);
  }

  @Test
  void noNodeReportsAMomentThatCannotBeRepaired() throws IOException {
    FakeNode follower = leader.follower(target);
    write(60, leader, follower);
    damage("lose", "-own", leader);
    target.quotaBytes = 0;

    write(60, leader, follower);

    assertThat(leader.keeper.restorableIndex()).isZero();
    assertThat(follower.keeper.restorableIndex()).isZero();
  }

  @Test
  void aFlipInAnOldPieceEndsTheReportOfTheMomentsBeforeTheNextBase() throws IOException {
    write(KEEP_SECONDS / 2 + 10, leader);
    leader.dropLog();
    target.flipped.add(target.names("log/").get(5));

    write(SCRUB_SECONDS / 2, leader);

    assertSaid("has lost moments before");
    assertThat(leader.keeper.repairs()).isZero();
    assertThat(leader.keeper.restorable().fromHlc()).isEqualTo(Base.list(target).get(1).hlc());
  }

  @Test
  void aBaseWithAWrongStateIsReplacedByOneWithItsOwnFiles() throws IOException {
    leader.keeper.renewBase();

    write(5, leader);

    assertRestores(leader);
    assertThat(target.names("files/")).hasSize(4);
  }

  @Test
  void anEmptyMountPointIsToldAlsoAfterARestartUntilTheVolumeIsBack() throws IOException {
    Map<String, byte[]> volume = new TreeMap<>(target.objects);
    target.objects.clear();
    for (int start = 0; start < 2; start++) {
      leader.restart();
      write(40, leader);
      assertThat(says(leader)).singleElement().asString().contains("not mounted");
    }

    target.objects.clear();
    target.objects.putAll(volume);
    write(35, leader);

    assertRestores(leader);
  }

  @Test
  void anOperatorCanAcceptThatTheArchiveIsGone() throws IOException {
    target.objects.clear();
    write(5, leader);
    assertSaid("delete the note");

    leader.note = Optional.empty();
    write(35, leader);

    assertRestores(leader);
  }

  @Test
  void followersListNothingAndANewLeaderReadsOnlyWhatIsNew() throws IOException {
    FakeNode follower = leader.follower(target);
    write(100, leader, follower);
    target.requests.clear();
    pass(20, follower);
    assertThat(target.requests).containsExactly("get reports/check", "get reports/check");

    follower.lead();
    write(2, follower);

    assertThat(target.requests).filteredOn(each -> each.startsWith("get log/")).hasSizeLessThan(32);
    assertThat(said).isEmpty();
    assertRestores(follower);
  }

  @Test
  void aBrokenBaseIsReplacedWithoutReadingTheLogOfTheOneBefore() throws IOException {
    write(KEEP_SECONDS / 2 + 10, leader);
    damage("lose", "-own" + Base.list(target).getLast().index(), leader);
    target.requests.clear();

    write(35, leader);

    assertThat(target.requests.stream().takeWhile(each -> !each.startsWith("put bases/")))
        .noneMatch(each -> each.startsWith("get log/"));
    assertRestores(leader);
  }

  @Test
  void theLossOfTheFirstBaseIsToldEvenIfNoReportNamesItYet() throws IOException {
    Scrub.Progress none = new Scrub.Progress(0, 0, 0, 0);
    new Report(wallMillis(), Restorable.NOTHING, new Base(0, 0), 0, none, List.of()).write(target);
    damage("lose", "bases/", leader);

    write(35, leader);

    assertSaid("the archive is damaged");
    assertRestores(leader);
  }

  @Test
  void aPieceThatIsLostJustBeforeABaseIsSentAgain() throws IOException {
    write(KEEP_SECONDS / 2 - 15, leader);
    String piece = damage("lose", target.names("log/").getLast(), leader);

    write(35, leader);

    assertThat(target.objects).containsKey(piece);
  }

  private String damage(String how, String what, FakeNode rehearsing) {
    String name =
        target.objects.keySet().stream()
            .filter(each -> each.contains(what))
            .findFirst()
            .orElseThrow();
    switch (how) {
      case "lose" -> target.objects.remove(name);
      case "cut" -> target.objects.put(name, Arrays.copyOf(target.objects.get(name), 2));
      default -> {
        target.flipped.add(name);
        rehearsing.keeper.suspect(name);
      }
    }
    return name;
  }
}
