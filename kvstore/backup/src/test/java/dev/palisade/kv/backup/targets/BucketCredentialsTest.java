package dev.palisade.kv.backup.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

class BucketCredentialsTest {
  private static final S3Address BUCKET = S3Address.parse("s3://bucket?profile=backup");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[backup]\naws_access_key_id = i\naws_secret_access_key = s/+#\naws_session_token = t==\n"
            + "[default]\naws_access_key_id = other",
        "\ufeff[profile backup]\r\n  aws_access_key_id=i # renewed\r\n"
            + "aws_secret_access_key=s/+# \r\naws_session_token=t==\r\n",
        "export AWS_ACCESS_KEY_ID=\"i\"\nAWS_SECRET_ACCESS_KEY='s/+#'\nAWS_SESSION_TOKEN=t=="
      })
  void profilesAndVariablesAreReadAsEditorsSaveThem(String text) throws IOException {
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
      assertThat(read(text, charset).resolveCredentials())
          .isEqualTo(AwsSessionCredentials.create("i", "s/+#", "t=="));
    }
  }

  @Test
  void theKeysOfAnotherProfileAreNeitherUsedNorShown() {
    String text = "[default]\naws_access_key_id=i\naws_secret_access_key=hidden";

    assertThatThrownBy(() -> read(text, StandardCharsets.UTF_8))
        .hasMessageContaining("[backup]")
        .hasMessageNotContaining("hidden");
  }

  @Test
  void keysInTheEnvironmentComeBeforeItsFile() throws IOException {
    Map<String, String> variables =
        Map.of(
            "AWS_ACCESS_KEY_ID",
            "i",
            "AWS_SECRET_ACCESS_KEY",
            "s",
            "AWS_SHARED_CREDENTIALS_FILE",
            folder + "/missing");

    assertThat(BucketCredentials.of(BUCKET, variables).resolveCredentials().accessKeyId())
        .isEqualTo("i");
  }

  private BucketCredentials read(String text, Charset charset) throws IOException {
    Path file = Files.writeString(folder.resolve("keys"), text, charset);
    return BucketCredentials.of(BUCKET, Map.of("AWS_SHARED_CREDENTIALS_FILE", file.toString()));
  }
}
