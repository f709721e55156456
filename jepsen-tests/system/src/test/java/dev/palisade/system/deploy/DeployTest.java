package dev.palisade.system.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.Repository;
import dev.palisade.kv.server.config.ConfigKey;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The files in docs/deploy are valid, and name settings that the server has. */
class DeployTest {
  private static final Path DEPLOY = Repository.root().resolve("docs/deploy");
  private static final Pattern VARIABLE = Pattern.compile("PALISADE_[A-Z_]+");

  /** The parts of this type in the manifest; the types refuse values of the wrong kind. */
  private static <T> List<T> parts(Class<T> type) throws IOException {
    YAMLMapper yaml = new YAMLMapper();
    return yaml
        .readerFor(JsonNode.class)
        .<JsonNode>readValues(Files.readString(DEPLOY.resolve("kubernetes.yaml")))
        .readAll()
        .stream()
        .filter(part -> part.get("kind").asString().equals(type.getSimpleName()))
        .map(part -> yaml.treeToValue(part, type))
        .toList();
  }

  @Test
  void kubernetesKnowsEveryField() throws IOException {
    ReplicaSet node = parts(ReplicaSet.class).getFirst();
    PodSpec pod = node.getSpec().getTemplate().getSpec();
    Container container = pod.getContainers().getFirst();
    assertThat(node.getSpec().getAdditionalProperties()).isEmpty();
    assertThat(pod.getAdditionalProperties()).isEmpty();
    assertThat(pod.getSecurityContext().getAdditionalProperties()).isEmpty();
    assertThat(container.getAdditionalProperties()).isEmpty();
    assertThat(container.getSecurityContext().getAdditionalProperties()).isEmpty();
    assertThat(container.getReadinessProbe().getHttpGet().getPath()).isEqualTo("/readyz");
    assertThat(container.getLivenessProbe().getHttpGet().getPath()).isEqualTo("/livez");
    assertThat(container.getLifecycle().getPreStop().getExec().getCommand().getLast())
        .contains("member transfer --from");
    String members =
        container.getEnv().stream()
            .filter(each -> each.getName().equals("PALISADE_MEMBERS"))
            .map(EnvVar::getValue)
            .findFirst()
            .orElseThrow();
    assertThat(members.split(";", -1)).hasSameSizeAs(parts(ReplicaSet.class));
    assertThat(members.split("[;,]", -1))
        .allMatch(address -> address.contains(".palisade.$(NAMESPACE).svc:"));
    assertThat(parts(Service.class).getFirst().getSpec().getClusterIP()).isEqualTo("None");
    assertThat(parts(PodDisruptionBudget.class).getFirst().getSpec().getMinAvailable().getIntVal())
        .isEqualTo(2);
  }

  @Test
  @Tag("long")
  void aPodFollowsItsOwnSecretAndRefusesAnEmptyVolume() throws IOException {
    PodSpec pod = parts(ReplicaSet.class).getFirst().getSpec().getTemplate().getSpec();
    assertThat(pod.getVolumes().stream().map(Volume::getSecret).filter(Objects::nonNull))
        .singleElement()
        .matches(secret -> secret.getSecretName().equals("palisade-node-1"))
        .matches(secret -> secret.getItems().isEmpty());
    assertThat(pod.getContainers().getFirst().getVolumeMounts())
        .allMatch(mount -> mount.getSubPath() == null && mount.getSubPathExpr() == null);
    assertThat(parts(ConfigMap.class))
        .singleElement()
        .matches(settings -> "true".equals(settings.getData().get("PALISADE_EXPECT_LOG")));
  }

  @Test
  void thePodsDifferOnlyInTheirNumbers() throws IOException {
    List<String> nodes =
        Arrays.stream(Files.readString(DEPLOY.resolve("kubernetes.yaml")).split("---\n", -1))
            .filter(part -> part.contains("kind: ReplicaSet"))
            .toList();
    assertThat(nodes).hasSize(3);
    for (int i = 1; i < nodes.size(); i++) {
      assertThat(nodes.get(i))
          .isEqualTo(
              nodes
                  .getFirst()
                  .replaceAll("(?<![=,])palisade-0", "palisade-" + i)
                  .replace("node-1", "node-" + (i + 1))
                  .replace("NODE_ID, value: \"1", "NODE_ID, value: \"" + (i + 1)));
    }
  }

  @Test
  void everyImageIsTheOneThatTheManualBuilds() throws IOException {
    String version =
        found("<version>(.*)</version>", Repository.root().resolve("pom.xml")).getFirst();
    String image = "palisade:" + version;

    assertThat(DEPLOY.resolveSibling("operate/install.md"))
        .content(UTF_8)
        .contains("scripts/image target/release/palisade-" + version + "-linux")
        .contains("image:" + version + " docker-daemon:" + image + "\n");
    for (String file : List.of("kubernetes.yaml", "compose.yaml")) {
      assertThat(found("image: (.*)", DEPLOY.resolve(file))).as(file).containsOnly(image);
    }
  }

  private static List<String> found(String pattern, Path file) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(file))
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  /** Flux leaves links out, so the chart has copies. */
  @Test
  void theChartHasItsOwnCopiesOfTheAlertsAndTheDashboard() throws IOException {
    for (String file : List.of("alerts.yml", "dashboard.json")) {
      assertThat(DEPLOY.resolve("chart/files").resolve(file))
          .as("copy docs/monitoring/%s to docs/deploy/chart/files", file)
          .hasSameBinaryContentAs(DEPLOY.resolveSibling("monitoring").resolve(file));
    }
    try (Stream<Path> files = Files.walk(DEPLOY.resolve("chart"))) {
      assertThat(files).noneMatch(Files::isSymbolicLink);
    }
  }

  @Test
  void everySettingExists() throws IOException {
    List<String> known =
        Arrays.stream(ConfigKey.values())
            .map(key -> "PALISADE_" + key.key().toUpperCase(Locale.ROOT).replace('-', '_'))
            .toList();
    for (String file : List.of("kubernetes.yaml", "compose.yaml", "chart/templates/_pod.tpl")) {
      assertThat(VARIABLE.matcher(Files.readString(DEPLOY.resolve(file))).results())
          .extracting(MatchResult::group)
          .filteredOn(name -> !name.equals("PALISADE_ENDPOINTS")) // Of commands, not of the server.
          .isNotEmpty()
          .allSatisfy(name -> assertThat(known).as(file).contains(name));
    }
    Properties settings = new Properties();
    settings.load(Files.newBufferedReader(DEPLOY.resolve("palisade.conf")));
    assertThat(settings.stringPropertyNames())
        .isSubsetOf(Arrays.stream(ConfigKey.values()).map(ConfigKey::key).toList());
    assertThat(new YAMLMapper().readTree(DEPLOY.resolve("compose.yaml")).get("services"))
        .hasSize(3);
  }

  @Test
  void theServiceOfSystemdIsSandboxed() throws Exception {
    Path analyzer = Path.of("/usr/bin/systemd-analyze");
    assumeTrue(Files.isExecutable(analyzer), "systemd-analyze is not installed");
    Path log = Files.createTempFile("systemd", ".log");
    Process process =
        new ProcessBuilder(
                analyzer.toString(),
                "security",
                "--offline=true",
                "--threshold=20", // An exposure of 2.0 at most.
                "--no-pager",
                DEPLOY.resolve("palisade.service").toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    int exit = process.waitFor();
    String said = Files.readString(log);
    Files.delete(log);
    assumeTrue(!said.contains("unrecognized option"), "this systemd-analyze knows no --offline");
    assertThat(exit).as(said).isZero();
  }
}
