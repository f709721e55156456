package dev.palisade.recipes.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduleTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          five fields              | 30 6 * * MON-FRI | UTC           | 2027-01-08T06:30:00Z | 2027-01-11T06:30:00Z 2027-01-12T06:30:00Z
          six fields               | */20 * * * * *   | UTC           | 2027-01-08T06:30:39.999Z | 2027-01-08T06:30:40Z 2027-01-08T06:31:00Z
          a nickname               | @daily           | Asia/Kolkata  | 2027-01-08T00:00:00Z | 2027-01-08T18:30:00Z
          Sunday as 0              | 0 0 0 * * 0      | UTC           | 2027-01-08T00:00:00Z | 2027-01-10T00:00:00Z 2027-01-17T00:00:00Z
          Sunday as 7              | 0 0 * * 7        | UTC           | 2027-01-08T00:00:00Z | 2027-01-10T00:00:00Z 2027-01-17T00:00:00Z
          the last of a month      | 0 0 0 L * *      | UTC           | 2028-02-01T00:00:00Z | 2028-02-29T00:00:00Z 2028-03-31T00:00:00Z
          a leap day               | 0 0 29 2 *       | Europe/Berlin | 2027-01-08T00:00:00Z | 2028-02-28T23:00:00Z 2032-02-28T23:00:00Z
          either day in a crontab  | 0 0 13 * FRI     | UTC           | 2027-01-08T00:00:00Z | 2027-01-13T00:00:00Z 2027-01-15T00:00:00Z
          both days as in Spring   | 0 0 0 13 * FRI   | UTC           | 2027-01-08T00:00:00Z | 2027-08-13T00:00:00Z
          a skipped time runs      | 30 2 * * *       | Europe/Berlin | 2027-03-27T02:00:00Z | 2027-03-28T01:00:00Z 2027-03-29T00:30:00Z
          a skipped midnight runs  | 0 0 * * *        | Africa/Cairo  | 2025-04-24T12:00:00Z | 2025-04-24T22:00:00Z 2025-04-25T21:00:00Z
          a repeated time is one   | 30 2 * * *       | Europe/Berlin | 2027-10-30T02:00:00Z | 2027-10-31T00:30:00Z 2027-11-01T01:30:00Z
          each hour in spring      | 30 * * * *       | Europe/Berlin | 2027-03-28T00:00:00Z | 2027-03-28T00:30:00Z 2027-03-28T01:30:00Z
          each hour in autumn      | 0 * * * *        | Europe/Berlin | 2027-10-30T23:30:00Z | 2027-10-31T00:00:00Z 2027-10-31T01:00:00Z 2027-10-31T02:00:00Z
          """)
  void theseTimesAreDue(String claim, String cron, String zone, Instant after, String times) {
    Schedule schedule = new Schedule(cron, ZoneId.of(zone));
    List<Instant> expected = Stream.of(times.split(" ")).map(Instant::parse).toList();

    assertThat(Stream.iterate(schedule.next(after), schedule::next).limit(expected.size()))
        .as(claim)
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "* * *", "61 * * * *", "0 0 30 2 *", "0 0 0 31 4 *", "@reboot"})
  void anInvalidScheduleIsRefusedWithItsText(String cron) {
    assertThatThrownBy(() -> JobOptions.cron(cron))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + cron + "'");
  }

  @Test
  void theOldestRecentTimeRunsFirstOrElseTheNewest() {
    Schedule schedule = new Schedule("7,20 */3 * * *", ZoneId.of("Europe/Berlin"));
    Instant due = Instant.parse("2027-03-26T02:07:00Z");
    List<Instant> all = Stream.iterate(due, schedule::next).limit(80).toList();
    SplittableRandom rng = new SplittableRandom(1);
    for (int i = 0; i < 100; i++) {
      Instant now = due.plusSeconds(60L * rng.nextInt(4 * 24 * 60));
      Duration catchUp = Duration.ofMinutes(rng.nextInt(i % 2 == 0 ? 20 : 600));
      List<Instant> overdue = all.stream().filter(time -> !time.isAfter(now)).toList();
      Instant expected =
          overdue.stream()
              .filter(time -> !time.isBefore(now.minus(catchUp)))
              .findFirst()
              .orElse(overdue.get(overdue.size() - 1));

      assertThat(schedule.firstToRun(due, now, catchUp))
          .as("%s, %s", now, catchUp)
          .isEqualTo(expected);
    }
  }

  @Test
  void yearsOfMissedSecondsAreNotCountedOneByOne() {
    Instant now = Instant.parse("2027-01-08T00:00:00.5Z");

    assertThat(
            new Schedule("* * * * * *", ZoneOffset.UTC)
                .firstToRun(Instant.EPOCH, now, Duration.ZERO))
        .isEqualTo("2027-01-08T00:00:00Z");
  }
}
