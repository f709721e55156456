package dev.palisade.raft.transport;

import static dev.palisade.raft.transport.PeerScheme.HTTP;
import static dev.palisade.raft.transport.PeerScheme.HTTPS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.transport.SchemeRules.Evidence;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SchemeRulesTest {
  private static final List<@Nullable PeerScheme> ANY = Arrays.asList(null, HTTP, HTTPS);

  @Test
  void aNodeWithAnHttpsPortNeverDialsAnHttpsUrlWithoutTls() {
    for (PeerScheme ownUrl : PeerScheme.values()) {
      assertThat(all(HTTPS)).map(node(ownUrl, HTTPS)::choose).containsOnly(HTTPS);
      assertThat(all(HTTPS)).map(node(ownUrl, HTTP, HTTPS)::choose).containsOnly(HTTPS);
    }
    assertThat(node(HTTPS, HTTPS).advice(new Evidence(HTTPS, HTTP, HTTP)))
        .contains("--listen-peer-urls", "etcdctl member update");
  }

  @Test
  void aNodeThatDoesNotFollowUrlsDialsAsItListens() {
    for (PeerScheme listed : PeerScheme.values()) {
      assertThat(all(listed))
          .map(new SchemeRules(false, true, Set.of(HTTPS), listed)::choose)
          .containsOnly(HTTPS);
      assertThat(all(listed))
          .map(new SchemeRules(false, false, Set.of(HTTP), listed)::choose)
          .containsOnly(HTTP);
    }
  }

  @Test
  void anAnswerInPlainTextDoesNotTurnTlsOff() {
    assertThat(node(HTTP, HTTP).choose(new Evidence(HTTPS, null, HTTP))).isEqualTo(HTTPS);
    assertThat(node(HTTP, HTTPS).choose(new Evidence(HTTP, null, HTTP))).isEqualTo(HTTPS);
  }

  @Test
  void aNodeWithoutACertificateDoesNotDialAnHttpsPeer() {
    SchemeRules rules = new SchemeRules(true, false, Set.of(HTTP), HTTP);
    Evidence peer = new Evidence(HTTPS, null, null);
    assertThat(rules.choose(peer)).isNull();
    assertThat(rules.advice(peer)).contains("--peer-cert-file");
  }

  @Test
  void nodesThatListenAlikeLinkWhateverTheirUrlsSay() {
    for (PeerScheme first : PeerScheme.values()) {
      for (PeerScheme second : PeerScheme.values()) {
        assertLinked(node(first, HTTPS), node(second, HTTPS));
        assertLinked(node(first, HTTP), node(second, HTTP));
        assertLinked(
            new SchemeRules(true, false, Set.of(HTTP), first),
            new SchemeRules(true, false, Set.of(HTTP), second));
      }
    }
  }

  @Test
  void aMovedNodeLinksToTheOthersBeforeAndAfterItsUpdate() {
    assertLinked(node(HTTP, HTTPS), node(HTTP, HTTP));
    assertLinked(node(HTTPS, HTTPS), node(HTTP, HTTP));
  }

  private static void assertLinked(SchemeRules a, SchemeRules b) {
    assertThat(
            (reaches(a, b, null) && reaches(b, a, a.own()))
                || (reaches(b, a, null) && reaches(a, b, b.own())))
        .as("%s and %s", a, b)
        .isTrue();
  }

  /** With its second attempt. */
  private static boolean reaches(SchemeRules from, SchemeRules to, @Nullable PeerScheme said) {
    return from.choose(new Evidence(to.ownUrl(), said, null)) != null
        && from.choose(new Evidence(to.ownUrl(), said, to.own())) == to.own();
  }

  private static SchemeRules node(PeerScheme ownUrl, PeerScheme... ports) {
    return new SchemeRules(true, true, Set.of(ports), ownUrl);
  }

  private static List<Evidence> all(PeerScheme listed) {
    List<Evidence> all = new ArrayList<>();
    ANY.forEach(said -> ANY.forEach(seen -> all.add(new Evidence(listed, said, seen))));
    return all;
  }
}
