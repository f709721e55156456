package dev.palisade.kv.server.observe;

import dev.palisade.kv.admin.EventCounts;
import dev.palisade.kv.trace.Tracing;

/** The parts that record what happens on a node. They decide nothing. */
public record Observers(EventCounts counts, RecentEvents recent, Tracing tracing) {}
