package dev.palisade.compatibility.stored;

import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A node that runs on a copy of frozen files, with the frozen settings, or on an empty folder. It
 * listens on new ports, and its cluster has no other member that it could call.
 */
final class OpenedCopy implements AutoCloseable {
  /** The cluster that the frozen certificates belong to. */
  static final int SECURE_CLUSTER = 3;

  /** A login that starts with this names a folder in {@code certs}. */
  static final String CERTIFICATE = "certificate ";

  private static final Pattern MOD_REVISION_OF = Pattern.compile("MOD_REVISION_OF\\((.*?)\\)");

  private final Fixture fixture;
  private final Path certificates;
  private final Address address;
  private final long frozenHlc;
  private final RunningNode node;
  private final Wire wire;
  private final @Nullable EtcdAnswers etcd;
  private long startRevision;
  private long epochRevision = Long.MAX_VALUE;

  private OpenedCopy(
      Program program,
      Fixture fixture,
      Address address,
      ProcessBuilder command,
      Source source,
      long frozenHlc)
      throws Exception {
    this.fixture = fixture;
    this.address = address;
    this.frozenHlc = frozenHlc;
    certificates = program.folder().resolve("certs");
    boolean isSecure = source == Source.ENCRYPTED_BACKUP;
    if (isSecure) {
      CertificateDates.lift(certificates);
      command.command().add("--tls=certs/node-1");
      wire = Wire.secure(fixture, address, certificates.resolve("client-visitor"));
    } else {
      wire = Wire.plain(fixture, address, source.admin());
    }
    etcd = !isSecure && fixture.has(Fixture.ETCD_SCHEMA) ? new EtcdAnswers(fixture, address) : null;
    if (etcd != null && !source.isMemberFolder()) {
      command.command().add("--listen-etcd=" + address.etcd());
    }
    node = new RunningNode(command);
  }

  /** Unpacks the files into the program's folder, and waits until a node serves them. */
  static OpenedCopy of(Program program, Fixture fixture, Source source, long frozenHlc)
      throws Exception {
    fixture.unpack(program.folder());
    if (source.isMemberFolder()) {
      Address address = Address.free(1).withOneClientPort();
      ProcessBuilder member = MemberFolders.command(program, source, address);
      return new OpenedCopy(program, fixture, address, member, source, frozenHlc).serving(false);
    }
    Address address = Address.free(1);
    String flags = "--members " + address.member();
    boolean isRestored = source != Source.DATA_FOLDER;
    if (isRestored) {
      flags += " --data restored --cluster-id " + SECURE_CLUSTER;
      program.require(
          "snapshot restore " + source.restoreArguments(frozenHlc) + " --node-id 1 " + flags);
    }
    ProcessBuilder server = program.builder("server --config settings.properties " + flags);
    return new OpenedCopy(program, fixture, address, server, source, frozenHlc).serving(isRestored);
  }

  /**
   * Starts a new cluster in the folder {@code data}, and speaks to it with the release's schema.
   */
  static OpenedCopy empty(Program program, Fixture fixture) throws Exception {
    Address address = Address.free(1);
    String flags =
        "--node-id 1 --cluster-id 4 --data data --members " + address.member() + Clusters.QUIET;
    return new OpenedCopy(
            program, fixture, address, program.builder("server " + flags), Source.DATA_FOLDER, 0)
        .serving(false);
  }

  private OpenedCopy serving(boolean isRestored) throws Exception {
    try {
      node.awaitLeading(wire);
      startRevision = Wire.number(node.awaitOwnLevel(wire), "revision");
      if (isRestored) {
        epochRevision = startRevision;
      }
      if (etcd != null) {
        node.await("to open the etcd port", etcd::isOpen);
      }
      return this;
    } catch (Exception failure) {
      close();
      throw failure;
    }
  }

  Address address() {
    return address;
  }

  /** The revision before the first question. */
  long startRevision() {
    return startRevision;
  }

  /** Replaces each MOD_REVISION_OF(KEY). */
  private String withModRevisions(String question) throws Exception {
    String text = question;
    for (MatchResult found : MOD_REVISION_OF.matcher(question).results().toList()) {
      Message read = wire.execute(wire.admin(), "get { key: '" + found.group(1) + "' }");
      text = text.replace(found.group(), Long.toString(Wire.number(read, "get.kv.mod_revision")));
    }
    return text;
  }

  boolean servesEtcd() {
    return etcd != null;
  }

  Wire wire() {
    return wire;
  }

  /** See {@link Answers#to} and {@link EtcdAnswers#to}. */
  String answer(String login, String asked) throws Exception {
    String question = withModRevisions(asked);
    if (EtcdAnswers.takes(question)) {
      return Objects.requireNonNull(etcd)
          .to(login, question, new Answers(wire, frozenHlc, epochRevision)::text);
    }
    if (!login.startsWith(CERTIFICATE)) {
      return new Answers(wire, frozenHlc, epochRevision).to(login, question);
    }
    Path tls = certificates.resolve(login.substring(CERTIFICATE.length()));
    try (Wire other = Wire.secure(fixture, address, tls)) {
      return new Answers(other, frozenHlc, epochRevision).to(Wire.NOBODY, question);
    }
  }

  @Override
  public void close() throws IOException {
    if (etcd != null) {
      etcd.close();
    }
    wire.close();
    node.close();
  }
}
