package dev.palisade.kv.state.command;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import java.util.List;

/**
 * The bytes of roles, principals and credentials, which are the same in log entries and in rows.
 * Stateless, thread-safe.
 */
public final class AccessCodec {
  // On disk and on the wire: never renumber.
  private static final int CERTIFICATE = 0;
  private static final int PASSWORD = 1;
  private static final int TOKEN = 2;
  private static final int BCRYPT = 3;

  private static final int OF_KEYS = 1;
  private static final int OF_FENCES = 2;

  private AccessCodec() {}

  public static byte[] rowOf(Role role) {
    PayloadWriter row = new PayloadWriter(64);
    writeRules(row, role);
    return row.toBytes();
  }

  public static Role readRole(String name, PayloadReader reader) {
    List<Rule> rules = reader.list(2, () -> readRule(reader));
    return new Role(name, rules);
  }

  public static byte[] rowOf(Principal principal) {
    PayloadWriter row = new PayloadWriter(128);
    writeNames(row, principal.roles());
    row.varint(principal.credentials().size());
    principal.credentials().forEach(credential -> write(row, credential));
    return row.toBytes();
  }

  public static Principal readPrincipalRow(String name, PayloadReader reader) {
    return new Principal(name, readNames(reader), reader.list(3, () -> readCredential(reader)));
  }

  public static void writeNames(PayloadWriter writer, List<String> names) {
    writer.varint(names.size());
    names.forEach(writer::text);
  }

  public static List<String> readNames(PayloadReader reader) {
    return reader.list(1, reader::text);
  }

  public static void writeRules(PayloadWriter writer, Role role) {
    writer.varint(role.rules().size());
    for (Rule rule : role.rules()) {
      writer.varint(Verb.bitsOf(rule.verbs()));
      Interval keys = rule.keys();
      Interval fences = rule.fences();
      writer.number8((keys == null ? 0 : OF_KEYS) | (fences == null ? 0 : OF_FENCES));
      if (keys != null) {
        writeInterval(writer, keys);
      }
      if (fences != null) {
        writeInterval(writer, fences);
      }
    }
  }

  private static Rule readRule(PayloadReader reader) {
    long bits = reader.varint();
    List<Verb> verbs;
    try {
      verbs = Verb.ofBits(bits);
    } catch (IllegalArgumentException unknown) {
      throw reader.malformed(String.valueOf(unknown.getMessage()));
    }
    int scope = reader.number8();
    if ((scope & ~(OF_KEYS | OF_FENCES)) != 0) {
      throw reader.malformed("scope " + scope + " of a rule");
    }
    Interval keys = (scope & OF_KEYS) != 0 ? readInterval(reader) : null;
    Interval fences = (scope & OF_FENCES) != 0 ? readInterval(reader) : null;
    return new Rule(verbs, keys, fences);
  }

  private static void writeInterval(PayloadWriter writer, Interval interval) {
    writer.bytes(interval.from());
    byte[] toExclusive = interval.toExclusive();
    writer.bool(toExclusive != null);
    if (toExclusive != null) {
      writer.bytes(toExclusive);
    }
  }

  private static Interval readInterval(PayloadReader reader) {
    byte[] from = reader.bytes();
    return new Interval(from, reader.bool() ? reader.bytes() : null);
  }

  public static void write(PayloadWriter writer, Credential credential) {
    switch (credential) {
      case Credential.Certificate(var id, var name) -> {
        writer.number8(CERTIFICATE);
        writer.varint(id);
        writer.text(name);
      }
      case Credential.Password(var id, var iterations, var salt, var hash) -> {
        writer.number8(PASSWORD);
        writer.varint(id);
        writer.varint(iterations);
        writer.bytes(salt);
        writer.bytes(hash);
      }
      case Credential.Bcrypt(var id, var text) -> {
        writer.number8(BCRYPT);
        writer.varint(id);
        writer.text(text);
      }
      case Credential.Token(var id, var digest) -> {
        writer.number8(TOKEN);
        writer.varint(id);
        writer.text(digest);
      }
    }
  }

  public static Credential readCredential(PayloadReader reader) {
    int kind = reader.number8();
    return switch (kind) {
      case CERTIFICATE -> new Credential.Certificate(reader.varint(), reader.text());
      case PASSWORD ->
          new Credential.Password(
              reader.varint(), reader.smallNumber(), reader.bytes(), reader.bytes());
      case BCRYPT -> new Credential.Bcrypt(reader.varint(), reader.text());
      case TOKEN -> new Credential.Token(reader.varint(), reader.text());
      default -> throw reader.malformed("kind of credential " + kind);
    };
  }
}
