package dev.palisade.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemberAddressTest {
  @Test
  void clientsAreSentToTheUrlThatReachesThisMemberFromElsewhere() {
    assertThat(named("http://a:1", "http://all:2", "http://a:2").client()).isEqualTo("a:2");
    assertThat(named("http://a:1", "http://127.0.0.1:2", "http://b:2").client()).isEqualTo("b:2");
    assertThat(named("https://[::2]:1", "http://0.0.0.0:2").client()).isEqualTo("[::2]:2");
    assertThat(named("http://a:1", "unix://socket:2").client()).isEmpty();
  }

  @Test
  void namedMembersMayShareClientUrlsButNoPeerEndpoint() {
    MemberAddress one = named("http://a:1", "http://localhost:2379");

    assertThat(one.overlaps(named("http://b:1", "http://localhost:2379"))).isFalse();
    assertThat(one.overlaps(named("https://A:1"))).isTrue();
    assertThat(one.overlaps(new MemberAddress("a:1", "a:2"))).isTrue();
  }

  @Test
  void aPeerUrlThatNobodyCanDialIsRefused() {
    for (String url :
        List.of("", "a:1", "http://a", "http://a:1/", "ftp://a:1", "http://" + "a".repeat(300))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> named(url))
          .withMessageContaining("peer URL");
    }
  }

  private static MemberAddress named(String peerUrl, String... clientUrls) {
    return MemberAddress.of(new MemberProfile("m", List.of(peerUrl), List.of(clientUrls)));
  }
}
