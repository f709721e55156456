package dev.palisade.guards.objects;

import java.io.IOException;

/** The store answered with status 403. */
final class ForbiddenException extends IOException {
  private static final long serialVersionUID = 1L;

  ForbiddenException(String message) {
    super(message);
  }
}
