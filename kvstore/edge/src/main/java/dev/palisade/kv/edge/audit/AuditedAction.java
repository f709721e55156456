package dev.palisade.kv.edge.audit;

/**
 * One act of a client, for the audit log.
 *
 * @param principal who did it, or the name in the client's certificate if that does not belong to a
 *     principal; empty if unknown
 * @param from the address of the client; empty if unknown
 * @param operation such as "put"
 * @param subject the first key, or the name of a fence or lock in UTF-8; empty for none
 * @param others how many more keys or ranges it names
 * @param decision "done", or the name of the error
 * @param evidence why it was refused, such as the tokens of a fence; empty if it was not
 * @param revision of the state after it; 0 if unknown
 * @param hlc its timestamp; 0 if unknown
 */
public record AuditedAction(
    Kind kind,
    String principal,
    String from,
    String operation,
    byte[] subject,
    int others,
    String decision,
    String evidence,
    long revision,
    long hlc) {
  /** Which acts to record is a setting, except for the first three kinds. */
  public enum Kind {
    /** Somebody who is not a principal was refused. Anybody can cause as many as they like. */
    STRANGER,
    /** Something was refused because of a token or a role. */
    REFUSAL,
    /** Roles, members, snapshots, protections, compactions. */
    ADMINISTRATION,
    WRITE,
    READ
  }
}
