package dev.palisade.kv.backup.targets;

import java.util.Optional;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Says what the failure of a request means, in the dialects of the usual servers. */
final class BucketErrors {
  private static final int INSUFFICIENT_STORAGE = 507;

  private BucketErrors() {}

  /**
   * Whether the server refused a put for lack of room. SeaweedFS has no code for that, but without
   * this guess its full bucket would never drain.
   */
  static boolean isFull(Throwable failure) {
    return failure instanceof S3Exception refusal
        && switch (codeOf(refusal)) {
          case "QuotaExceeded", "XMinioAdminBucketQuotaExceeded" -> true; // Ceph, MinIO
          case "InternalError" -> isSeaweed(refusal);
          default ->
              refusal.statusCode() == INSUFFICIENT_STORAGE
                  || String.valueOf(refusal.getMessage()).contains("storage cap exceeded"); // B2
        };
  }

  /** What the operator can do, with a leading semicolon; empty if the failure says it all. */
  static String advice(Throwable failure, boolean isPut) {
    if (failure instanceof S3Exception refusal) {
      return switch (codeOf(refusal)) {
        case "SecondLevelDomainForbidden", "PathStyleDomainForbidden" ->
            "; add addressing=virtual to the address";
        case "ExpiredToken" -> "; keep renewed credentials in the address's credentials-file";

        case "InternalError", "AccessDenied" ->
            isPut && isSeaweed(refusal)
                ? "; SeaweedFS answers so when it is full, but also for other faults: see its log"
                : "";
        default -> "";
      };
    }
    String message = String.valueOf(failure.getMessage());
    if (message.contains("PKIX path building failed")) {
      return "; if the server has a private CA, add ca-file=/PATH to the address";
    }
    return message.contains("Error writing request body")
        ? "; some servers hang up on a large object when they are full or deny the write"
        : "";
  }

  private static String codeOf(S3Exception refusal) {
    return Optional.ofNullable(refusal.awsErrorDetails())
        .map(AwsErrorDetails::errorCode)
        .orElse("");
  }

  private static boolean isSeaweed(S3Exception refusal) {
    return isSeaweed(refusal.awsErrorDetails().sdkHttpResponse());
  }

  static boolean isSeaweed(SdkHttpResponse answer) {
    return answer.firstMatchingHeader("Server").orElse("").startsWith("SeaweedFS");
  }
}
