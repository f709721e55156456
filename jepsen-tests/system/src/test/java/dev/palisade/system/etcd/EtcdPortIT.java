package dev.palisade.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.Lifetime;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.system.ProcessCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The etcd port of a real node. */
@Timeout(300)
@Tag("long")
class EtcdPortIT {
  @Test
  void aClusterOfAnEarlierReleaseGetsThePortAndItsSnapshotIsABackup(@TempDir Path folder)
      throws Exception {
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    try (ProcessCluster throwAway = ProcessCluster.create(1)) {
      LocalCluster cluster = withoutEtcdPorts(throwAway.cluster().folder());
      try {
        LocalClusterStart.startAll(cluster);
        LocalClusterStart.awaitLeader(cluster, Duration.ofSeconds(120));
        String node = ClusterFile.read(cluster.folder()).orElseThrow().etcdEndpoints().getFirst();
        post(node, "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + "AbCd".repeat(99_999) + "\"}");
        for (String line : post(node, "/v3/maintenance/snapshot", "").lines().toList()) {
          var result = JsonParser.parseString(line).getAsJsonObject().getAsJsonObject("result");
          saved.write(Base64.getDecoder().decode(result.get("blob").getAsString()));
        }
      } finally {
        cluster.killAll();
      }
    }
    byte[] bytes = saved.toByteArray();

    assertThat(bytes.length % 512).as("what Go's client checks").isEqualTo(32);
    assertThat(defectsOf(bytes, folder)).isEmpty();
    bytes[bytes.length - 1] ^= 1;
    assertThat(defectsOf(bytes, folder)).singleElement().asString().contains("SHA-256");
  }

  private static LocalCluster withoutEtcdPorts(Path folder) throws IOException {
    Path file = folder.resolve(ClusterFile.NAME);
    Files.writeString(file, Files.readString(file).replaceAll(".*etcd-port.*\n", ""));
    LocalCluster cluster = LocalCluster.find(folder, Lifetime.TIED).orElseThrow();
    assertThat(cluster.file().etcdEndpoints()).isEmpty();
    return cluster;
  }

  private static List<String> defectsOf(byte[] bytes, Path folder) throws IOException {
    try (BackupFile backup = BackupFile.open(Files.write(folder.resolve("backup"), bytes))) {
      return backup.verify();
    }
  }

  private static String post(String node, String path, String json) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpResponse<String> response =
          client.send(
              HttpRequest.newBuilder(URI.create("http://" + node + path))
                  .POST(HttpRequest.BodyPublishers.ofString(json))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response::body).isEqualTo(200);
      return response.body();
    }
  }
}
