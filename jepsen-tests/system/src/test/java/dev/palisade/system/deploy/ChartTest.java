package dev.palisade.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** What real Helm renders without a cluster. */
@Tag("long")
class ChartTest {
  private static final String RENDER = "helm template store chart --namespace shop ";

  /** Makes no keys, which takes seconds. */
  private static final String QUICK = RENDER + "--set tls.source=cert-manager ";

  private static final String MONITORING =
      "--set monitoring.serviceMonitor=true,monitoring.alerts=true,monitoring.dashboard=true ";

  @TempDir private Path folder = Path.of("");

  @BeforeEach
  void copyTheChart() throws Exception {
    Outcome.assumeInstalled("helm");
    shell("cp -R '%s' chart".formatted(Containers.REPOSITORY.resolve("docs/deploy/chart"))).ok();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replica=5 | replica
          tls.source=secrets,tls.peerSecret=a,tls.serverSecret=a | a client could pass as a peer
          tls.source=secrets,tls.peerSecret=a,tls.serverSecret=b,monitoring.clientSecret=b | monitoring could read and change keys
          settings.trace-header=a | settings.trace-header seems to hold a secret
          fullnameOverride=a2345678901234567890123456789012345678901234567890123 | at most 52; set a shorter fullnameOverride
          podSecurityContext.runAsUser=abc | runAsUser
          tls.extraHosts={a:7002} | extraHosts
          tls=null | tls
          terminationGracePeriodSeconds=5 | terminationGracePeriodSeconds
          """)
  void aWrongValueIsNamed(String values, String reason) throws Exception {
    Outcome refused = shell(QUICK + "--set '" + values + "'");

    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.text()).contains(reason);
  }

  @Test
  void valuesTurnOnTheirObjects() throws Exception {
    assertThat(shell(QUICK + MONITORING).ok())
        .contains(
            "secretName: store-peers-ca",
            "kind: ServiceMonitor",
            "secretName: store-monitor-prometheus",
            "alert: PalisadeNoLeader",
            "panels")
        .doesNotContain("kind: Secret");
    assertThat(shell("echo 'settings: {keep-revisions: 20000000}' | " + QUICK + "-f -").ok())
        .contains("--keep-revisions=20000000");
    assertThat(shell(QUICK + "--set settings.keep-secnds=null,settings.keep-seconds=0").ok())
        .contains("--keep-seconds=0")
        .doesNotContain("keep-secnds");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          chart | store-monitoring-ca | tls.crt | store-monitor-prometheus | store-monitor-prometheus
          existing | store-monitoring-ca | tls.crt | store-monitor-prometheus | store-monitor-prometheus
          cert-manager | store-monitoring-ca | tls.crt | store-monitor-prometheus | store-server
          secrets,tls.peerSecret=a,tls.serverSecret=b,monitoring.clientSecret=c | c | ca.crt | c | b
          """)
  void monitoringHasACaOfItsOwn(String source, String ca, String key, String shown, String trusted)
      throws Exception {
    List<JsonNode> objects = objects(RENDER + MONITORING + "--set tls.source=" + source);

    JsonNode mounted = only("StatefulSet", objects).findPath("projected").at("/sources/1/secret");
    assertThat(mounted.path("name").asString()).isEqualTo(ca);
    assertThat(mounted.path("items"))
        .hasToString("[{\"key\":\"" + key + "\",\"path\":\"monitoring-ca.crt\"}]");
    assertThat(only("ServiceMonitor", objects).findPath("tlsConfig").findValuesAsString("name"))
        .containsExactly(trusted, shown, shown);
    assertThat(ofKind("Certificate", objects))
        .filteredOn(each -> each.at("/spec/secretName").asString().equals(shown))
        .map(each -> each.at("/spec/issuerRef/name").asString())
        .isEqualTo(source.equals("cert-manager") ? List.of(ca) : List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "trace-headers, PALISADE_TRACE_HEADERS, key=hunter2",
    "trace-to, PALISADE_TRACE_TO, https://me:hunter2@localhost/otlp",
    "fence-command, PALISADE_FENCE_COMMAND, /bin/off -P hunter2$(x)"
  })
  void aSecretSettingIsOnlyInASecretAndItsChangeRestartsThePods(
      String setting, String variable, String value) throws Exception {
    String render = QUICK + "--set-literal 'settings." + setting + "=" + value;
    List<JsonNode> objects = objects(render + "'");

    JsonNode pod = only("StatefulSet", objects).at("/spec/template");
    assertThat(objects.toString()).doesNotContain("hunter2");
    assertThat(pod.findPath("secretRef").path("name"))
        .isEqualTo(only("Secret", objects).at("/metadata/name"));
    assertThat(
            Base64.getDecoder()
                .decode(only("Secret", objects).path("data").path(variable).asString()))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo(value);
    assertThat(only("StatefulSet", objects(render + "3'")).at("/spec/template")).isNotEqualTo(pod);
  }

  @Test
  void everyObjectHasTheNamespaceAndTheCommonMetadata() throws Exception {
    String common =
        "--set commonLabels.team=a,commonAnnotations.owner=b,serviceAccount.create=true ";

    for (String source : List.of(RENDER, QUICK)) {
      assertThat(objects(source + MONITORING + common))
          .hasSizeGreaterThan(10)
          .allSatisfy(
              object ->
                  assertThat(List.of("namespace", "labels/team", "annotations/owner"))
                      .map(path -> object.at("/metadata/" + path).asString())
                      .containsExactly("shop", "a", "b"));
    }
  }

  @Test
  void thePodsTakeWhatAPlatformDemands() throws Exception {
    Files.writeString(
        folder.resolve("values.yaml"),
        """
        podLabels: {mesh: "false", app.kubernetes.io/name: other}
        podAnnotations: {inject: "false"}
        affinity: {podAntiAffinity: {}}
        topologySpreadConstraints: [{topologyKey: rack}]
        priorityClassName: high
        serviceAccount: {name: backups}
        podSecurityContext: {runAsUser: "", runAsGroup: "", fsGroup: null}
        containerSecurityContext: {readOnlyRootFilesystem: false}
        extraEnv: [{name: TZ, value: UTC}]
        extraVolumes: [{name: more, emptyDir: {}}]
        extraVolumeMounts: [{name: more, mountPath: /more}]
        """);

    JsonNode pod = only("StatefulSet", objects(QUICK + "-f values.yaml")).at("/spec/template");

    assertThat(pod.toString())
        .contains(
            "\"mesh\":\"false\"",
            "\"app.kubernetes.io/name\":\"palisade\"",
            "\"annotations\":{\"inject\":\"false\"}",
            "\"affinity\":{\"podAntiAffinity\":{}}",
            "\"topologySpreadConstraints\":[{\"topologyKey\":\"rack\"}]",
            "\"priorityClassName\":\"high\"",
            "\"serviceAccountName\":\"backups\"",
            "\"readOnlyRootFilesystem\":false",
            "\"allowPrivilegeEscalation\":false");
    assertThat(pod.at("/spec/securityContext").propertyNames())
        .containsExactlyInAnyOrder("runAsNonRoot", "fsGroupChangePolicy", "seccompProfile");
    assertThat(pod.at("/spec/containers/0/env").findValuesAsString("name")).endsWith("TZ");
    assertThat(pod.at("/spec/containers/0/volumeMounts").findValuesAsString("name"))
        .endsWith("more");
    assertThat(pod.at("/spec/volumes").findValuesAsString("name")).endsWith("more");
  }

  @Test
  void theNodesCertificateHasTheUsualNamesAndTakesMore() throws Exception {
    JsonNode secret =
        objects(RENDER + "--set 'clusterDomain=corp,tls.extraHosts={kv.example,10.0.0.1}'").stream()
            .filter(each -> each.at("/metadata/name").asString().equals("store-server"))
            .findFirst()
            .orElseThrow();
    X509Certificate certificate =
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(
                    new ByteArrayInputStream(
                        Base64.getDecoder().decode(secret.at("/data/tls.crt").asString())));

    assertThat(certificate.getSubjectAlternativeNames())
        .map(name -> name.getFirst() + " " + name.getLast())
        .contains(
            "2 store",
            "2 store.shop",
            "2 store.shop.svc",
            "2 store.shop.svc.corp",
            "2 store-6.store",
            "2 *.store.shop",
            "2 *.store.shop.svc",
            "2 *.store.shop.svc.corp",
            "2 kv.example",
            "7 10.0.0.1");
  }

  @Test
  void argoCdGetsANameForEachExistingSecretAndNoData() throws Exception {
    List<JsonNode> made = ofKind("Secret", objects(RENDER));
    String existing = RENDER + "--set tls.source=existing";

    assertThat(ofKind("Secret", objects(existing))).isEmpty();
    assertThat(ofKind("Secret", objects(existing + " --api-versions v1/Secret")))
        .allMatch(each -> !each.has("data"))
        .allMatch(
            each ->
                each.at("/metadata/annotations/argocd.argoproj.io~1hook").asString().equals("Skip"))
        .map(ChartTest::name)
        .containsExactlyInAnyOrderElementsOf(made.stream().map(ChartTest::name).toList());
  }

  @Test
  void aParentWithTheSameNameIsRefusedAndAMereWrapperIsNot() throws Exception {
    parent("{name: palisade, version: '>0.0.0-0', condition: palisade.enabled}");
    String render = " shop --set palisade.tls.source=cert-manager,palisade.enabled=true";

    assertThat(shell("helm template shop" + render).text())
        .contains("set palisade.fullnameOverride");
    assertThat(objects("helm template shop" + render + ",palisade.fullnameOverride=kv"))
        .map(ChartTest::name)
        .contains("Service shop", "Service kv")
        .doesNotHaveDuplicates();
    assertThat(shell("helm template live" + render + ",palisade.fullnameOverride=live-shop").text())
        .contains("calls its objects live-shop too");
    assertThat(shell("helm template a.b" + render).text()).contains("has a dot");
    assertThat(objects("helm template live" + render))
        .map(ChartTest::name)
        .contains("Service live-shop", "Service live");
    assertThat(shell("helm template shop shop --set palisade.enabled=false").ok())
        .doesNotContain("StatefulSet");
    shell("rm -r shop/templates").ok();
    assertThat(objects("helm template shop" + render))
        .map(ChartTest::name)
        .contains("StatefulSet shop");
  }

  @Test
  void twoStoresOfOneReleaseShareNoNameAndNoPod() throws Exception {
    parent(
        "{name: palisade, version: '>0.0.0-0', alias: a}, {name: palisade, version: '>0.0.0-0', alias: b}");
    String render =
        "helm template live shop --set a.tls.source=cert-manager,b.tls.source=cert-manager";

    assertThat(shell(render).text()).contains("have the name live; set fullnameOverride");
    assertThat(shell(render + ",b.fullnameOverride=palisade").text()).contains("set nameOverride");
    for (String value : List.of(",b.fullnameOverride=live-b", ",b.nameOverride=b")) {
      List<JsonNode> objects = objects(render + value);
      assertThat(objects)
          .map(ChartTest::name)
          .contains("StatefulSet live", "StatefulSet live-b")
          .doesNotHaveDuplicates();
      assertThat(ofKind("StatefulSet", objects))
          .map(each -> each.at("/spec/selector/matchLabels/app.kubernetes.io~1name").asString())
          .doesNotHaveDuplicates();
    }
  }

  /** A pod without a machine is no target, and has no series. */
  @ParameterizedTest
  @CsvSource({"0, true", "2, true", "3, false"})
  void anAlertFiresUnlessAllPodsAnswer(int targets, boolean fires) throws Exception {
    Outcome.assumeInstalled("promtool");
    Files.writeString(
        folder.resolve("rules.yml"),
        only("PrometheusRule", objects(QUICK + MONITORING)).path("spec").toString());
    StringBuilder series =
        new StringBuilder("{series: 'up{job=\"palisade-shop-other\"}', values: 1x10}");
    for (int i = 0; i < targets; i++) {
      series.append(
          ", {series: 'up{job=\"palisade-shop-store\",instance=\"%d\"}', values: 1x10}"
              .formatted(i));
    }
    Files.writeString(
        folder.resolve("test.yml"),
        """
        rule_files: [rules.yml]
        tests:
          - interval: 1m
            input_series: [%s]
            promql_expr_test:
              - expr: count by (alertname) (ALERTS{alertstate="firing"})
                eval_time: 10m
                exp_samples: [%s]
        """
            .formatted(
                series, fires ? "{labels: '{alertname=\"PalisadePodsMissing\"}', value: 1}" : ""));

    shell("promtool test rules test.yml").ok();
  }

  private void parent(String dependencies) throws Exception {
    shell(
            """
            helm create shop; cp -R chart shop/charts/palisade
            echo "dependencies: [%s]" >>shop/Chart.yaml
            """
                .formatted(dependencies))
        .ok();
  }

  private List<JsonNode> objects(String command) throws Exception {
    shell(command + " >objects.yaml").ok();
    return new YAMLMapper()
            .readerFor(JsonNode.class)
            .<JsonNode>readValues(Files.readString(folder.resolve("objects.yaml")))
            .readAll()
            .stream()
            .filter(each -> each.has("kind"))
            .toList();
  }

  private static List<JsonNode> ofKind(String kind, List<JsonNode> objects) {
    return objects.stream().filter(each -> each.path("kind").asString().equals(kind)).toList();
  }

  private static JsonNode only(String kind, List<JsonNode> objects) {
    assertThat(ofKind(kind, objects)).hasSize(1);
    return ofKind(kind, objects).getFirst();
  }

  private static String name(JsonNode object) {
    return object.path("kind").asString() + " " + object.at("/metadata/name").asString();
  }

  private Outcome shell(String script) throws Exception {
    return Outcome.ofScript(
        "cd '%s'; export HOME=\"$PWD\" KUBECONFIG=none\n%s".formatted(folder, script));
  }
}
