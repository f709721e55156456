package dev.palisade.system.languages;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FencedException;
import dev.palisade.client.LeaseLostException;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.UnknownOutcomeException;
import dev.palisade.client.WriteOptions;
import dev.palisade.internal.processes.JavaProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** A {@link Worker} with the Java client. It knows the lines "lock", "put" and "release". */
final class JavaWorker {
  private final Map<String, LockHandle> turns = new HashMap<>();
  private final PalisadeClient client;

  private JavaWorker(PalisadeClient client) {
    this.client = client;
  }

  /** Its workers take the addresses of the native API. */
  static Project projectIn(Path parent) throws IOException {
    Path folder = Files.createTempDirectory(parent, "java");
    Files.writeString(
        folder.resolve("tools.sh"),
        "worker() { exec '%s' -XX:TieredStopAtLevel=1 -Xmx128m -cp '%s' %s \"$@\"; }%n"
            .formatted(
                JavaProgram.java(),
                System.getProperty("java.class.path"),
                JavaWorker.class.getName()));
    return new Project(folder, folder);
  }

  public static void main(String[] endpoints) throws IOException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try (PalisadeClient client = PalisadeClient.builder().endpoints(endpoints).build()) {
      JavaWorker worker = new JavaWorker(client);
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        System.out.println(worker.answer(line.split(" ", -1)));
      }
    }
  }

  private String answer(String[] words) {
    try {
      return run(words[0], words);
    } catch (FencedException | LeaseLostException lost) {
      return "lost " + lost.getMessage();
    } catch (UnknownOutcomeException unknown) {
      return "unknown " + unknown.getMessage();
    } catch (PalisadeException refused) {
      return "error " + refused.getMessage();
    }
  }

  private String run(String turn, String[] words) {
    if (words[1].equals("lock")) {
      AcquireOptions options =
          AcquireOptions.ttl(Duration.ofSeconds(Long.parseLong(words[3])))
              .wait(Duration.ofSeconds(Long.parseLong(words[4])))
              .holder(turn)
              .etcd();
      LockHandle held = client.locks().acquire(words[2], options);
      turns.put(turn, held);
      return "token " + held.token().token();
    }
    LockHandle held = Objects.requireNonNull(turns.get(turn));
    if (words[1].equals("put")) {
      client.put(words[2], words[3], WriteOptions.fencedBy(held));
    } else {
      held.close();
    }
    return "ok";
  }
}
