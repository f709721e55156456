package dev.palisade.kv.flight;

import dev.palisade.proto.kv.EndedCall;
import dev.palisade.proto.kv.StageTime;
import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import jdk.jfr.Timestamp;

/**
 * A call that was refused with evidence or took long, with the times from its arrival to its
 * stages.
 */
@Name(CallRecord.NAME)
@Label("Slow or refused call")
@Category("Palisade")
@StackTrace(false)
final class CallRecord extends Event {
  static final String NAME = "palisade.Call";

  @Label("Node")
  int node;

  @Label("Ended at")
  @Timestamp(Timestamp.MILLISECONDS_SINCE_EPOCH)
  long at;

  @Label("Operation")
  String operation = "";

  @Label("Refused as")
  String error = "";

  @Label("Took")
  @Timespan(Timespan.NANOSECONDS)
  long took;

  @Label("Until admitted")
  @Timespan(Timespan.NANOSECONDS)
  long admitted;

  @Label("Until proposed")
  @Timespan(Timespan.NANOSECONDS)
  long proposed;

  @Label("Until appended")
  @Timespan(Timespan.NANOSECONDS)
  long appended;

  @Label("Until durable here")
  @Timespan(Timespan.NANOSECONDS)
  long durableHere;

  @Label("Until durable at majority")
  @Timespan(Timespan.NANOSECONDS)
  long durableAtMajority;

  @Label("Node that the majority waited for")
  int majorityNode;

  @Label("Until leadership confirmed")
  @Timespan(Timespan.NANOSECONDS)
  long leadershipConfirmed;

  @Label("Until applied")
  @Timespan(Timespan.NANOSECONDS)
  long applied;

  static void commit(int node, long atMillis, EndedCall call) {
    CallRecord event = new CallRecord();
    event.node = node;
    event.at = atMillis;
    event.operation = call.getOperation();
    event.error = call.hasError() ? call.getError().getCode().name() : "";
    event.took = call.getTookNanos();
    call.getStagesList().forEach(event::set);
    event.commit();
  }

  private void set(StageTime stage) {
    long nanos = stage.getAfterNanos();
    switch (stage.getStage()) {
      case ADMITTED -> admitted = nanos;
      case PROPOSED -> proposed = nanos;
      case APPENDED -> appended = nanos;
      case DURABLE_HERE -> durableHere = nanos;
      case DURABLE_AT_MAJORITY -> {
        durableAtMajority = nanos;
        majorityNode = stage.getNode();
      }
      case LEADERSHIP_CONFIRMED -> leadershipConfirmed = nanos;
      case APPLIED -> applied = nanos;
      case ARRIVED, ANSWERED, STAGE_UNSPECIFIED, UNRECOGNIZED -> {}
    }
  }
}
