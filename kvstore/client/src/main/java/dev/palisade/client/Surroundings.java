package dev.palisade.client;

import java.util.List;

/**
 * What one node finds around itself, and how patient that makes it. Immutable.
 *
 * @param members the others, as its probes find them
 * @param processorWaitMicros how long its threads must often wait for a processor
 * @param electionTimeoutMillis the one in force; 0 if the node does not say
 */
public record Surroundings(
    List<Probed> members, long processorWaitMicros, long electionTimeoutMillis) {
  /**
   * Whether a member answers probes.
   *
   * @param state "alive", "suspect" or "dead"
   * @param through if it answers only through another member, that one; otherwise 0
   */
  public record Probed(int node, String state, int through) {}

  static Surroundings of(dev.palisade.proto.kv.ObservedHealth health) {
    return new Surroundings(
        health.getProbedList().stream()
            .map(each -> new Probed(each.getNode(), each.getState(), each.getThrough()))
            .toList(),
        health.getProcessorWaitMicros(),
        health.getElectionTimeoutMillis());
  }
}
