package dev.palisade.kv.server.observe;

import dev.palisade.kv.console.RecentFigures;
import dev.palisade.kv.flight.FlightRecording;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.raft.jobs.Jobs;

/**
 * What a process remembers for operators, however often its node restarts.
 *
 * @param keys to the console
 * @param report what this node adds to a debug bundle
 */
public record Diagnostics(
    RecentEvents events, RecentFigures figures, ConsoleKeys keys, DebugReport report) {
  /** Creates them for a node with these settings; they are still empty. */
  public static Diagnostics of(ServerConfig config, Jobs jobs) {
    FlightRecording flight =
        new FlightRecording(config.self().value(), config.data().resolve("flight"));
    RecentEvents events = new RecentEvents(flight::add);
    return new Diagnostics(
        events,
        new RecentFigures(),
        new ConsoleKeys(config.security().hasClientTls()),
        new DebugReport(jobs, config.shown(), events, flight));
  }
}
