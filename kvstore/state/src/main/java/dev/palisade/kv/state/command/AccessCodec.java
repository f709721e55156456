package dev.palisade.kv.state.command;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link RequestCodec} and of the state's rows for roles and principals. Stateless,
 * thread-safe.
 */
public final class AccessCodec {
  // On disk and on the wire: never renumber.
  private static final int PUT_ROLE = 40;
  private static final int DROP_ROLE = 41;
  private static final int PUT_PRINCIPAL = 42;
  private static final int DROP_PRINCIPAL = 43;
  private static final int ADD_CREDENTIAL = 44;
  private static final int DROP_CREDENTIAL = 45;
  private static final int ENFORCE_ROLES = 46;

  private static final int CERTIFICATE = 0;
  private static final int PASSWORD = 1;
  private static final int TOKEN = 2;

  private static final int OF_KEYS = 1;
  private static final int OF_FENCES = 2;

  private AccessCodec() {}

  static void write(PayloadWriter writer, Command.AccessCommand command) {
    switch (command) {
      case Command.PutRole(var role) -> {
        writer.number8(PUT_ROLE);
        writer.text(role.name());
        writeRules(writer, role);
      }
      case Command.DropRole(var role) -> writeText(writer, DROP_ROLE, role);
      case Command.PutPrincipal(var principal, var roles) -> {
        writeText(writer, PUT_PRINCIPAL, principal);
        writeNames(writer, roles);
      }
      case Command.DropPrincipal(var principal) -> writeText(writer, DROP_PRINCIPAL, principal);
      case Command.AddCredential(var principal, var credential) -> {
        writeText(writer, ADD_CREDENTIAL, principal);
        write(writer, credential);
      }
      case Command.DropCredential(var principal, var credential) -> {
        writeText(writer, DROP_CREDENTIAL, principal);
        writer.varint(credential);
      }
      case Command.EnforceRoles(var enforced) -> {
        writer.number8(ENFORCE_ROLES);
        writer.bool(enforced);
      }
    }
  }

  /** Reads a command with this code; null if it is not one of these. */
  static Command.@Nullable AccessCommand readCommand(int code, PayloadReader reader) {
    return switch (code) {
      case PUT_ROLE -> new Command.PutRole(readRole(reader.text(), reader));
      case DROP_ROLE -> new Command.DropRole(reader.text());
      case PUT_PRINCIPAL -> new Command.PutPrincipal(reader.text(), readNames(reader));
      case DROP_PRINCIPAL -> new Command.DropPrincipal(reader.text());
      case ADD_CREDENTIAL -> new Command.AddCredential(reader.text(), readCredential(reader));
      case DROP_CREDENTIAL -> new Command.DropCredential(reader.text(), reader.varint());
      case ENFORCE_ROLES -> new Command.EnforceRoles(reader.bool());
      default -> null;
    };
  }

  /** Reads a principal as the caller. For other callers, the flags of the request are enough. */
  static Caller readPrincipal(PayloadReader reader) {
    return new Caller.Known(reader.text(), reader.varint());
  }

  public static byte[] rowOf(Role role) {
    PayloadWriter row = new PayloadWriter(64);
    writeRules(row, role);
    return row.toBytes();
  }

  public static Role readRole(String name, PayloadReader reader) {
    List<Rule> rules = readList(reader, 2, AccessCodec::readRule);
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
    return new Principal(name, readNames(reader), readList(reader, 3, AccessCodec::readCredential));
  }

  private static void writeText(PayloadWriter writer, int code, String text) {
    writer.number8(code);
    writer.text(text);
  }

  private static void writeNames(PayloadWriter writer, List<String> names) {
    writer.varint(names.size());
    names.forEach(writer::text);
  }

  private static List<String> readNames(PayloadReader reader) {
    return readList(reader, 1, PayloadReader::text);
  }

  private static void writeRules(PayloadWriter writer, Role role) {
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

  private static void write(PayloadWriter writer, Credential credential) {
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
      case Credential.Token(var id, var digest) -> {
        writer.number8(TOKEN);
        writer.varint(id);
        writer.text(digest);
      }
    }
  }

  private static Credential readCredential(PayloadReader reader) {
    int kind = reader.number8();
    return switch (kind) {
      case CERTIFICATE -> new Credential.Certificate(reader.varint(), reader.text());
      case PASSWORD ->
          new Credential.Password(
              reader.varint(), reader.smallNumber(), reader.bytes(), reader.bytes());
      case TOKEN -> new Credential.Token(reader.varint(), reader.text());
      default -> throw reader.malformed("kind of credential " + kind);
    };
  }

  private static <T> List<T> readList(
      PayloadReader reader, int leastBytesEach, Function<PayloadReader, T> item) {
    int count = reader.count(leastBytesEach);
    List<T> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(item.apply(reader));
    }
    return List.copyOf(items);
  }
}
