package dev.palisade.system.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.palisade.client.PalisadeClient;
import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example of docs/etcd/clients.md, with Python's unchanged client. */
@Tag("slow")
@Timeout(300)
class PausedHolderExampleIT {
  private static final Path EXAMPLE = Path.of("../../docs/examples/etcd/paused_holder.py");

  @TempDir private Path folder = Path.of("");
  private String python = "";

  /** Debian's package is visible only to Debian's interpreter, which need not come first. */
  @BeforeEach
  void findPython() throws Exception {
    for (String candidate : List.of("python3", "/usr/bin/python3")) {
      if ((Files.isExecutable(Path.of(candidate)) || Programs.find(candidate).isPresent())
          && run(candidate, "-c", "import etcd3") == 0) {
        python = candidate;
        return;
      }
    }
    abort("no python3 has the package etcd3; on Debian, install python3-etcd3");
  }

  @Test
  void theLatePutLandsOnEtcd() throws Exception {
    try (RealEtcd etcd = new RealEtcd(folder)) {
      assertThat(example(etcd.address()))
          .endsWith("A wakes up and puts: landed", "report/state is: by A, late");
    }
  }

  @Test
  void theLatePutIsRefusedUnderAProtectedPrefix() throws Exception {
    try (ProcessCluster store = ProcessCluster.create(1)) {
      store.start();
      try (PalisadeClient client =
          PalisadeClient.builder()
              .endpoints(store.endpoints())
              .timeout(Endpoint.PATIENCE)
              .build()) {
        client.fences().protectByLockRevision("report/", "/locks/report");
      }

      assertThat(example(store.etcdEndpoints().getFirst()))
          .endsWith(
              "B holds the lock and writes: ok",
              "A wakes up and puts: refused",
              "report/state is: by B");
    }
  }

  private List<String> example(String address) throws IOException, InterruptedException {
    int exitCode = run(python, EXAMPLE.toString(), address);
    assertThat(exitCode).as(Files.readString(folder.resolve("errors"))).isZero();
    return Files.readAllLines(folder.resolve("output"));
  }

  private int run(String... command) throws IOException, InterruptedException {
    ProcessBuilder program =
        new ProcessBuilder(command)
            .redirectOutput(folder.resolve("output").toFile())
            .redirectError(folder.resolve("errors").toFile());
    program.environment().put("no_grpc_proxy", "127.0.0.1");
    Process process = program.start();
    try {
      return process.waitFor();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
