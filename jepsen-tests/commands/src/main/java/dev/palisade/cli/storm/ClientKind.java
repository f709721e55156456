package dev.palisade.cli.storm;

/** How clients treat a call that is late or refused. The names are those of the command line. */
enum ClientKind {
  /** The Java client of Palisade. */
  ours,
  /** Plain gRPC calls with a retry policy: five attempts within 500 ms. */
  grpc,
  /** Plain gRPC calls, each repeated after 500 ms, or 50 ms after it failed, until it succeeds. */
  naive
}
