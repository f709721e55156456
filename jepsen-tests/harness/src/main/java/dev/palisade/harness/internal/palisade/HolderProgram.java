package dev.palisade.harness.internal.palisade;

import dev.palisade.checker.history.OpType;
import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.client.UnknownOutcome;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.harness.json.JsonFields;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The program of a fence holder's process. It reads operations for {@link FencedRegisterClient}
 * from standard input, one JSON object per line, and writes the outcome of each with its start and
 * end times by this process's own clock. It exits when its input ends.
 */
public final class HolderProgram {
  private HolderProgram() {}

  /**
   * Arguments: the worker's number, endpoints separated by commas, how it gets tokens ({@link
   * Holders.Hold}), text that identifies the process in a process list, and with TLS the folder of
   * its certificate.
   */
  public static void main(String[] arguments) throws IOException {
    PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    int worker = Integer.parseInt(arguments[0]);
    List<String> endpoints = List.of(arguments[1].split(",", -1));
    Holders.Hold hold = Holders.Hold.valueOf(arguments[2]);
    ClientTls tls = arguments.length > 4 ? new ClientTls(Path.of(arguments[4])) : ClientTls.NONE;
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (RecordingClient client =
        RecordingClient.of(
            told -> hold.client(PalisadeClients.open(endpoints, tls, told), worker))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        JsonFields asked = JsonFields.parse(line, 1);
        Operation operation =
            new Operation(asked.text("f", ""), asked.get("key"), asked.get("value"));
        out.println(JsonText.of(answer(client, operation)));
        out.flush();
      }
    }
  }

  private static Map<String, @Nullable Object> answer(RecordingClient client, Operation operation) {
    long invoked = System.nanoTime();
    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    try {
      Completion completion = client.invoke(operation);
      answer.put("type", completion.type() == OpType.OK ? "ok" : "fail");
      answer.put("value", completion.value());
      answer.putAll(completion.extra());
    } catch (UnknownOutcome unknown) {
      answer.put("type", "info");
      answer.putAll(unknown.extra());
      answer.put("error", unknown.getMessage());
    } catch (Exception unknown) {
      answer.put("type", "info");
      answer.put("error", unknown.toString());
    }
    answer.put(Completion.INVOKED, invoked);
    answer.put(Completion.COMPLETED, System.nanoTime());
    return answer;
  }
}
