package dev.palisade.sim.oracle;

import java.util.function.LongSupplier;

/** The oracles of one run, connected with each other. Not thread-safe. */
public final class Oracles {
  private final Elections elections = new Elections();
  private final LeaseOracle holders;
  private final AppliedLog applied;
  private final Logs logs;
  private final RealTimeOrder history = new RealTimeOrder();
  private final StateReports reports = new StateReports();
  private final HeartbeatRounds rounds = new HeartbeatRounds();
  private final VoterContacts contacts;
  private final Evacuations evacuations = new Evacuations();
  private final TrueTime trueTime = new TrueTime();

  /**
   * @param contactNanos how long a leader may rely on a voter's last message
   * @param nowNanos the simulated time
   */
  public Oracles(long contactNanos, LongSupplier nowNanos) {
    holders = new LeaseOracle(nowNanos);
    applied = new AppliedLog(elections, holders);
    logs = new Logs(applied);
    contacts = new VoterContacts(contactNanos);
  }

  public Elections elections() {
    return elections;
  }

  public LeaseOracle holders() {
    return holders;
  }

  public AppliedLog applied() {
    return applied;
  }

  public Logs logs() {
    return logs;
  }

  /** Leaders that handed over because they were failing. */
  public Evacuations evacuations() {
    return evacuations;
  }

  public TrueTime trueTime() {
    return trueTime;
  }

  public HeartbeatRounds rounds() {
    return rounds;
  }

  public VoterContacts contacts() {
    return contacts;
  }

  public StateReports reports() {
    return reports;
  }

  public RealTimeOrder history() {
    return history;
  }
}
