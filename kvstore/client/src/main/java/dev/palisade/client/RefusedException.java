package dev.palisade.client;

import org.jspecify.annotations.Nullable;

/**
 * The call was not applied and never will be. Subtypes say why. This type itself stands for a
 * reason that this version of the client does not know.
 */
public sealed class RefusedException extends PalisadeException
    permits AccessDeniedException,
        ChangeRefusedException,
        ClientClosedException,
        ClockSkewException,
        ClusterChangedException,
        CompactedException,
        FencedException,
        InvalidRequestException,
        LeaseLostException,
        NodeFailedException,
        NoQuorumException,
        NotLeaderException,
        OverQuotaException,
        OverloadedException,
        SessionExpiredException,
        TimedOutException,
        TooLargeException,
        UnguardedException {
  private static final long serialVersionUID = 1L;

  RefusedException(String message) {
    super(message, null);
  }

  RefusedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
