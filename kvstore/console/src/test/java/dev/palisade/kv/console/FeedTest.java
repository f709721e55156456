package dev.palisade.kv.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FeedTest {
  /** A cluster can have a new lock for each job, and a console can be open for days. */
  @Test
  void statesThatNobodyRenewsAreForgotten() throws IOException, InterruptedException {
    Feed feed = new Feed();
    for (int i = 0; i < 20_000; i++) {
      feed.state("status", "n1", "{\"round\":%d}".formatted(i));
      feed.state("places", "job-" + i, "{\"lock\":\"job-%d\"}".formatted(i));
    }
    ByteArrayOutputStream browser = new ByteArrayOutputStream();
    feed.write(browser, 0, TimeUnit.MILLISECONDS.toNanos(200));

    String text = browser.toString(StandardCharsets.UTF_8);
    assertThat(text).contains("\"round\":19999").contains("job-19999").contains("job-19900");
    assertThat(text.lines().filter(line -> line.startsWith("data: ")).count()).isLessThan(2_000);
  }

  /** Clients choose the names of fences and holders, so they decide how long states are. */
  @Test
  @Tag("long")
  void longStatesAndEventsAreForgottenSooner() throws IOException, InterruptedException {
    Feed feed = new Feed();
    String long100 = "x".repeat(100_000);
    for (int i = 0; i < 500; i++) {
      feed.state("history", "job-" + i, long100);
      feed.event("happened", long100);
    }
    feed.state("status", "n1", "{}");
    ByteArrayOutputStream browser = new ByteArrayOutputStream();
    feed.write(browser, 0, TimeUnit.MILLISECONDS.toNanos(2_000));

    assertThat(browser.size()).isBetween(1_000_000, (int) (2 * Feed.MOST_CHARACTERS + 100_000));
    assertThat(browser.toString(StandardCharsets.UTF_8)).endsWith("event: status\ndata: {}\n\n");
  }

  @Test
  void aBrowserThatComesAfterAPauseGetsTheEventsButNoOldState() throws Exception {
    Feed feed = new Feed();
    feed.state("status", "n1", "down");
    feed.event("happened", "elected");
    feed.resume();
    ByteArrayOutputStream browser = new ByteArrayOutputStream();
    feed.write(browser, 0, 0);
    assertThat(browser.toString(StandardCharsets.UTF_8)).contains("elected").doesNotContain("down");
  }

  @Test
  void aBrowserThatReturnsGetsOnlyWhatIsNew() throws IOException, InterruptedException {
    Feed feed = new Feed();
    feed.event("happened", "1");
    feed.event("happened", "2");
    ByteArrayOutputStream browser = new ByteArrayOutputStream();
    feed.write(browser, 1, TimeUnit.MILLISECONDS.toNanos(100));
    assertThat(browser.toString(StandardCharsets.UTF_8))
        .isEqualTo("retry: 100\n\nid: 2\nevent: happened\ndata: 2\n\n");
    browser.reset();
    feed.write(browser, 9_999, TimeUnit.MILLISECONDS.toNanos(100));
    assertThat(browser.toString(StandardCharsets.UTF_8)).contains("data: 1").contains("data: 2");
  }
}
