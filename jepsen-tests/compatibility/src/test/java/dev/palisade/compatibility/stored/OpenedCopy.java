package dev.palisade.compatibility.stored;

import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A node that runs on a copy of frozen files, with the frozen settings. It listens on new ports,
 * and its cluster has no other member that it could call.
 */
final class OpenedCopy implements AutoCloseable {
  /** The cluster that the frozen certificates belong to. */
  static final int SECURE_CLUSTER = 3;

  /** A login that starts with this names a folder in {@code certs}. */
  static final String CERTIFICATE = "certificate ";

  private final Fixture fixture;
  private final Path certificates;
  private final Address address = Address.free(1);
  private final long frozenHlc;
  private final RunningNode node;
  private final Wire wire;
  private long epochRevision = Long.MAX_VALUE;

  private OpenedCopy(Program program, Fixture fixture, Source source, long frozenHlc)
      throws Exception {
    this.fixture = fixture;
    this.frozenHlc = frozenHlc;
    certificates = program.folder().resolve("certs");
    String flags = "--members " + address.member();
    if (source != Source.DATA_FOLDER) {
      flags += " --data restored --cluster-id " + SECURE_CLUSTER;
      program.require("snapshot restore " + source.backupArguments() + " --node-id 1 " + flags);
    }
    if (source == Source.ENCRYPTED_BACKUP) {
      CertificateDates.lift(certificates);
      flags += " --tls certs/node-1";
      wire = Wire.secure(fixture, address, certificates.resolve("client-visitor"));
    } else {
      wire = Wire.plain(fixture, address);
    }
    node = new RunningNode(program, "--config settings.properties " + flags);
  }

  /** Unpacks the files into the program's folder, and waits until a node serves them. */
  static OpenedCopy of(Program program, Fixture fixture, Source source, long frozenHlc)
      throws Exception {
    fixture.unpack(program.folder());
    OpenedCopy copy = new OpenedCopy(program, fixture, source, frozenHlc);
    try {
      Message status = copy.node.awaitLeading(copy.wire);
      if (source != Source.DATA_FOLDER) {
        copy.epochRevision = Wire.number(status, "revision");
      }
      return copy;
    } catch (Exception failure) {
      copy.close();
      throw failure;
    }
  }

  Wire wire() {
    return wire;
  }

  /** See {@link Answers#to}. */
  String answer(String login, String question) throws Exception {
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
    wire.close();
    node.close();
  }
}
