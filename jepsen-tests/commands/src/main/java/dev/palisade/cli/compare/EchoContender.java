package dev.palisade.cli.compare;

import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.cli.rig.TiedProcesses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** One process that answers each gRPC call with an empty message: the cost of the calls alone. */
final class EchoContender implements ComparedSystem {
  static final String NAME = "grpc-echo";

  @Override
  public String title() {
    return NAME;
  }

  @Override
  public String version() {
    return "of Palisade's gRPC and Netty";
  }

  @Override
  public String guarantee(Operation operation) {
    return "none: no log, no disk, one process";
  }

  @Override
  public String settings() {
    return "one server process, one connection, a unary call for each operation with its key"
        + " and value, answered with an empty message";
  }

  @Override
  public List<Operation> operations() {
    return List.of(Operation.put);
  }

  @Override
  public List<String> start(TemporaryFolder folder) throws IOException {
    int port = FreePorts.choose(1, ThreadLocalRandom.current()).getFirst();
    List<String> server = new ArrayList<>(ServerProgram.serving(EchoServer.class));
    server.add(Integer.toString(port));
    TiedProcesses.in(folder).start("server", server);
    return LoadDriver.command("echo", List.of("127.0.0.1:" + port));
  }
}
