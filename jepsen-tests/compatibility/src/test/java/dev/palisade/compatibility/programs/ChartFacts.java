package dev.palisade.compatibility.programs;

import dev.palisade.compatibility.upgrade.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

/** What the Helm chart offers: its values, and what an upgrade in place cannot change. */
final class ChartFacts {
  static final String VALUES = "chart-values.txt";

  /** In a folder of its own, because only a machine with Helm can compare it. */
  static final String OBJECTS = "chart/objects.txt";

  private static final String CHART = "docs/deploy/chart";
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String MONITORING =
      "monitoring.serviceMonitor=true,monitoring.alerts=true,monitoring.dashboard=true";

  /** Kubernetes refuses to change the first ones. The others decide where the data is found. */
  private static final List<String> LASTING_FIELDS =
      List.of(
          "spec.serviceName",
          "spec.selector",
          "spec.podManagementPolicy",
          "spec.volumeClaimTemplates",
          "spec.clusterIP",
          "spec.ports",
          "spec.secretName",
          "spec.template.spec.securityContext.runAsUser",
          "spec.template.spec.securityContext.fsGroup",
          "data.PALISADE_MEMBERS");

  private ChartFacts() {}

  /** Each value with what it takes and its default. The default image names the version. */
  static Facts values(Checkout checkout) throws IOException {
    Path chart = checkout.root().resolve(CHART);
    Object schema = new Yaml().load(Files.readString(chart.resolve("values.schema.json")));
    Object defaults = new Yaml().load(Files.readString(chart.resolve("values.yaml")));
    List<String> lines = new ArrayList<>();
    describe("", schema, lines);
    flatten("default", defaults, lines);
    lines.removeIf(line -> line.startsWith("default.image:"));
    return Facts.of(lines);
  }

  /** The objects that each source of certificates gives, as Helm renders them. */
  static Facts objects(Checkout checkout, Path scratch) throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    for (String values :
        List.of(
            "tls.source=chart",
            "tls.source=chart," + MONITORING,
            "tls.source=cert-manager",
            "tls.source=secrets,tls.peerSecret=a,tls.serverSecret=b")) {
      for (Object object : render(checkout, values, scratch)) {
        String name =
            "%s: %s %s".formatted(values, at(object, "kind"), at(object, "metadata.name"));
        lines.add(name);
        for (String field : LASTING_FIELDS) {
          flatten(name + " " + field, at(object, field), lines);
        }
      }
    }
    return Facts.of(lines);
  }

  private static List<Object> render(Checkout checkout, String values, Path scratch)
      throws IOException, InterruptedException {
    Path output = Files.createTempDirectory(scratch, "chart");
    String chart = checkout.root().resolve(CHART).toString();
    ProcessBuilder helm =
        new ProcessBuilder(
            "helm",
            "template",
            "store",
            chart,
            "--namespace=team",
            "--set=" + values,
            "--output-dir=" + output);
    Subprocess ended = Subprocess.run(helm, PATIENCE);
    if (ended.exitCode() != 0) {
      throw new IOException("helm refuses " + values + ":\n" + ended.output());
    }
    List<Object> objects = new ArrayList<>();
    try (Stream<Path> files = Files.walk(output)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        new Yaml().loadAll(Files.readString(file)).forEach(objects::add);
      }
    }
    return objects;
  }

  private static void describe(String name, @Nullable Object schema, List<String> lines) {
    for (String key : List.of("type", "enum")) {
      Object taken = at(schema, key);
      if (taken != null && !name.isEmpty()) {
        List<?> all = taken instanceof List<?> several ? several : List.of(taken);
        all.forEach(each -> lines.add("value" + name + ": takes " + each));
      }
    }
    if (at(schema, "properties") instanceof Map<?, ?> properties) {
      properties.forEach((key, each) -> describe(name + "." + key, each, lines));
    }
  }

  private static void flatten(String name, @Nullable Object value, List<String> lines) {
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, each) -> flatten(name + "." + key, each, lines));
    } else if (value != null) {
      lines.add(name + ": '" + value + "'");
    }
  }

  private static @Nullable Object at(@Nullable Object tree, String path) {
    Object found = tree;
    for (String key : path.split("\\.", -1)) {
      found = found instanceof Map<?, ?> map ? map.get(key) : null;
    }
    return found;
  }
}
