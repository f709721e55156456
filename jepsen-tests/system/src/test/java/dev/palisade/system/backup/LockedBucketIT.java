package dev.palisade.system.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.guards.objects.SeaweedServer;
import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;

/** A real bucket with Object Lock and a default retention. */
@Tag("slow")
@Timeout(300)
class LockedBucketIT {
  @TempDir Path folder;

  @Test
  void renewedKeysOverwriteDeleteAndListWhileTheBucketKeepsEveryVersion() throws IOException {
    String form = "[default]\naws_access_key_id=guard\naws_secret_access_key=";
    Path keys = Files.writeString(folder.resolve("keys"), form + "expired");
    try (SeaweedServer s3 = SeaweedServer.start(Files.createDirectory(folder.resolve("s3")));
        S3Client admin = adminOf(s3);
        ArchiveTarget target =
            ArchiveTarget.open(
                "s3://locked/p?region=us-east-1&endpoint="
                    + s3.url("")
                    + "&credentials-file="
                    + keys,
                Map.of())) {
      createLockedBucket(admin);
      assertThatThrownBy(() -> target.put("reports/a", new byte[1])).hasMessageContaining("403");
      Files.writeString(keys, form + "only-for-tests");

      for (int i = 0; i < 9; i++) {
        // Not by the target: a put that it has sent twice can arrive again after the delete.
        String key = "p/log/" + i;
        admin.putObject(put -> put.bucket("locked").key(key), RequestBody.fromString("a"));
      }
      for (int i = 0; i < 5; i++) {
        target.delete("log/" + i);
      }
      target.put("log/5", new byte[] {4, 2});

      assertThat(target.get("log/5")).containsExactly(4, 2);
      assertThatThrownBy(() -> target.get("log/0")).isInstanceOf(Archive.DamagedException.class);
      assertThat(target.list("log/", "log/", 2))
          .containsExactly(new Archive.Item("log/5", 2), new Archive.Item("log/6", 1));
      assertThat(target.list("log/", "log/6", 2))
          .map(Archive.Item::name)
          .containsExactly("log/7", "log/8");
      assertThat(admin.listObjectVersions(all -> all.bucket("locked")).versions())
          .hasSizeGreaterThanOrEqualTo(10);
    }
  }

  private static void createLockedBucket(S3Client admin) {
    ObjectLockConfiguration lock =
        ObjectLockConfiguration.builder()
            .objectLockEnabled("Enabled")
            .rule(rule -> rule.defaultRetention(keep -> keep.mode("COMPLIANCE").days(1)))
            .build();
    admin.createBucket(bucket -> bucket.bucket("locked").objectLockEnabledForBucket(true));
    admin.putObjectLockConfiguration(put -> put.bucket("locked").objectLockConfiguration(lock));
  }

  private static S3Client adminOf(SeaweedServer s3) {
    return S3Client.builder()
        .defaultsMode(DefaultsMode.STANDARD)
        .region(Region.US_EAST_1)
        .endpointOverride(s3.url(""))
        .forcePathStyle(true)
        .serviceConfiguration(plain -> plain.chunkedEncodingEnabled(false))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .credentialsProvider(() -> AwsBasicCredentials.create("guard", "only-for-tests"))
        .build();
  }
}
