package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.raft.Hello;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import org.junit.jupiter.api.Test;

class LinkIdentityTest {
  @Test
  void aPeerBelowTheBaselineIsRefusedWithTheSteps() {
    LinkIdentity own = new LinkIdentity(7, new NodeId(1), "", PeerScheme.HTTP, 16, () -> 2, 1);
    LinkIdentity old = new LinkIdentity(7, new NodeId(2), "", PeerScheme.HTTP, 14, () -> 3, 1);
    LinkIdentity last = new LinkIdentity(7, new NodeId(2), "", PeerScheme.HTTP, 15, () -> 3, 1);

    assertThat(own.defectOf(old.helloTo(1)))
        .isEqualTo(
            "n2 runs a version that is too old to share a cluster with n1; stop all nodes, upgrade each of them, and start them again");
    assertThat(own.defectOf(last.helloTo(1))).isNull();
  }

  @Test
  void aLinkBeginsOnlyWithAHelloOfThisProtocolToThisNode() {
    LinkIdentity self =
        new LinkIdentity(
            7,
            new NodeId(1),
            "one:1",
            PeerScheme.HTTP,
            FeatureLevel.BASELINE,
            () -> Roster.UNKNOWN_FOLDER,
            1);
    Hello hello =
        new LinkIdentity(
                7,
                new NodeId(2),
                "two:1",
                PeerScheme.HTTP,
                FeatureLevel.BASELINE,
                () -> Roster.UNKNOWN_FOLDER,
                1)
            .greeting(1);

    assertThat(self.defectOf(hello)).isNull();
    assertThat(self.defectOf(PeerFrame.getDefaultInstance())).contains("not HELLO");
    assertThat(self.defectOf(hello.toBuilder().setProtocol(2).build())).contains("protocol 2");
    assertThat(self.defectOf(hello.toBuilder().setClusterId(8).build())).contains("cluster 8");
    assertThat(self.defectOf(hello.toBuilder().setTo(3).build())).contains("expects n3");
    assertThat(self.defectOf(hello.toBuilder().setFrom(0).build())).contains("claims to be n0");
  }
}
