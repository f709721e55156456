package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * What {@link Swim} knows about another member.
 *
 * @param through the member that passed the last probe on, after the direct one got no answer
 */
public record Reach(NodeId node, SwimMessage.State state, @Nullable NodeId through) {}
