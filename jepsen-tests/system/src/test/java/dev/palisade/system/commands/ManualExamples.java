package dev.palisade.system.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import dev.palisade.client.PalisadeClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/**
 * The client's examples as the manual prints them, with the imports that it names, as one program.
 */
final class ManualExamples {
  private static final String CLIENT_PAGE = "docs/build/client.md";
  private static final List<String> PAGES =
      List.of("docs/build/keys.md", "docs/build/fences.md", "docs/build/locks.md", CLIENT_PAGE);

  /** These never end, need four nodes, or need another library. */
  private static final List<String> LEFT_OUT =
      List.of("while (changes.hasNext())", "changeMembership", "PalisadeCallMetrics");

  /** The fields are what the text around the examples takes for granted. */
  private static final String PROGRAM =
      """
      %s
      public class Examples {
        static class Scheduler { void start(FenceToken token) {} void stop() {} void shutDown() {} }
        static Scheduler scheduler = new Scheduler();
        static String myKey = "stock-lock/1";
        static long seen = 1, created = 1;
        static PalisadeClient client;
        static Lease lease;
        static LockHandle held;
        static FenceToken token, before;

        static void serveRequests() {}

        public static void run(PalisadeClient given, String endpoints) throws Exception {
          client = given;
          lease = client.leases().grant(ofMinutes(10));
          held = client.locks().acquire("rows", AcquireOptions.ttl(ofMinutes(10)));
          before = held.token();
          token = client.fences().grant("invoice", "worker-1");
          { %s }
          held.close();
        }
      }
      """;

  private ManualExamples() {}

  static void compile(Path folder) throws IOException {
    StringBuilder examples = new StringBuilder();
    for (String page : PAGES) {
      find("(?s)```java\n(.*?)```", page).stream()
          .filter(example -> LEFT_OUT.stream().noneMatch(example::contains))
          .forEach(example -> examples.append("{\n").append(example).append("}\n"));
    }
    String imports = String.join("\n", find("(?m)^(import .*;)$", CLIENT_PAGE));
    Path source =
        Files.writeString(folder.resolve("Examples.java"), PROGRAM.formatted(imports, examples));
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                errors,
                errors,
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                source.toString());
    assertThat(exitCode).as(errors.toString(UTF_8)).isZero();
  }

  static void run(Path folder, PalisadeClient client, String endpoints)
      throws IOException, ReflectiveOperationException {
    try (URLClassLoader loader =
        new URLClassLoader(
            new URL[] {folder.toUri().toURL()}, PalisadeClient.class.getClassLoader())) {
      loader
          .loadClass("Examples")
          .getMethod("run", PalisadeClient.class, String.class)
          .invoke(null, client, endpoints);
    }
  }

  private static List<String> find(String pattern, String page) throws IOException {
    List<String> found =
        Pattern.compile(pattern)
            .matcher(Files.readString(Repository.root().resolve(page)))
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(found).as("%s in %s", pattern, page).isNotEmpty();
    return found;
  }
}
