package dev.palisade.cli.demo;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.BytesText;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.StateHash;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares the states of the replicas. */
public final class Replicas {
  private static final Duration CALL = Duration.ofSeconds(5);
  private static final int TRIES = 100;

  /**
   * The hashes of all replicas at one index.
   *
   * @param atIndex the applied index that all had
   * @param hashes in hexadecimal, one for each replica, in the order of the endpoints
   */
  public record Hashes(long atIndex, List<String> hashes) {
    /** Whether all are the same. */
    public boolean agree() {
      return hashes.stream().distinct().count() == 1;
    }
  }

  private Replicas() {}

  /**
   * Asks every replica for its hash until all have the same applied index; without load this
   * happens soon.
   *
   * @throws IOException when their indexes never meet
   */
  public static Hashes compare(List<String> endpoints) throws IOException, InterruptedException {
    List<StateHash> answers = List.of();
    try (PalisadeClient client = Connection.builder(endpoints, CALL, Optional.empty()).build()) {
      for (int i = 0; i < TRIES; i++) {
        long target = NodeView.commitIndex(NodeView.ask(client, endpoints));
        answers = new ArrayList<>();
        for (String endpoint : endpoints) {
          answers.add(client.nodes().stateHash(endpoint, target));
        }
        if (answers.stream().mapToLong(StateHash::appliedIndex).distinct().count() == 1) {
          return new Hashes(answers.getFirst().appliedIndex(), hexadecimal(answers));
        }
        Thread.sleep(20);
      }
    }
    throw new IOException(
        "the replicas' applied indexes never met; last seen: "
            + answers.stream().map(StateHash::appliedIndex).toList());
  }

  private static List<String> hexadecimal(List<StateHash> answers) {
    return answers.stream().map(answer -> BytesText.HEX.show(answer.hash().toByteArray())).toList();
  }
}
