package dev.palisade.kv.etcd.auth;

import dev.palisade.kv.etcd.call.EtcdErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The errors of etcd about users, roles and logins. Clients log in again after the first two. */
public enum AuthError {
  NO_USER_NAME(Status.INVALID_ARGUMENT, "user name is empty"),
  INVALID_TOKEN(Status.UNAUTHENTICATED, "invalid auth token"),
  WRONG_PASSWORD(Status.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
  NOT_ENABLED(Status.FAILED_PRECONDITION, "authentication is not enabled"),
  DENIED(Status.PERMISSION_DENIED, "permission denied"),

  /** Other changes of roles always came first. */
  BUSY(Status.RESOURCE_EXHAUSTED, "too many requests"),
  NO_ROOT_USER(Status.FAILED_PRECONDITION, "root user does not exist"),
  NO_ROOT_ROLE(Status.FAILED_PRECONDITION, "root user does not have root role"),
  USER_EXISTS(Status.FAILED_PRECONDITION, "user name already exists"),
  NO_SUCH_USER(Status.FAILED_PRECONDITION, "user name not found"),
  NO_ROLE_NAME(Status.INVALID_ARGUMENT, "role name is empty"),
  ROLE_EXISTS(Status.FAILED_PRECONDITION, "role name already exists"),
  NO_SUCH_ROLE(Status.FAILED_PRECONDITION, "role name not found"),
  ROLE_NOT_GRANTED(Status.FAILED_PRECONDITION, "role is not granted to the user"),
  NO_PERMISSION(Status.INVALID_ARGUMENT, "permission not given"),
  PERMISSION_NOT_GRANTED(Status.FAILED_PRECONDITION, "permission is not granted to the role"),
  INVALID_CHANGE(Status.INVALID_ARGUMENT, "invalid auth management");

  private final Status.Code code;
  private final String text;

  AuthError(Status status, String text) {
    this.code = status.getCode();
    this.text = text;
  }

  /** Unlike {@link #BUSY}, this makes clients try again. */
  public static StatusRuntimeException tooManyPasswords() {
    return EtcdErrors.own(Status.UNAVAILABLE, PasswordChecks.TOO_MANY);
  }

  public StatusRuntimeException exception() {
    return EtcdErrors.known(code.toStatus(), text);
  }
}
