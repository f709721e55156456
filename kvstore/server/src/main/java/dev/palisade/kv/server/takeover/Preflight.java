package dev.palisade.kv.server.takeover;

import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.migration.folder.TakeoverException;
import dev.palisade.kv.migration.log.EtcdLog;
import dev.palisade.kv.migration.rules.TakeoverRules;
import dev.palisade.kv.server.bootstrap.FormerPeerProbe;
import dev.palisade.kv.server.config.PortUrl;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.config.StorageSettings;
import dev.palisade.proto.etcd.takeover.FormerMember;
import dev.palisade.proto.etcd.takeover.LogEnd;
import dev.palisade.raft.sockets.BindAddress;
import dev.palisade.raft.sockets.UnixPort;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what would stop a takeover. It only reads the data folder, so etcd may be running. */
public final class Preflight {

  private static final int LOG_ATTEMPTS = 3;

  private final EtcdFolder folder;
  private final WriteRoom room;
  private final Consumer<String> errors;

  public Preflight(StorageSettings storage, @Nullable Path walDir, Consumer<String> errors) {
    this(new EtcdFolder(storage.data(), walDir), new WriteRoom(storage), errors);
  }

  Preflight(EtcdFolder folder, WriteRoom room, Consumer<String> errors) {
    this.folder = folder;
    this.room = room;
    this.errors = errors;
  }

  /** Warnings are about what may be different at the real start. */
  public void run(Consumer<String> warnings) throws IOException {
    Path existing = folder.data().toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() instanceof Path parent) {
      existing = parent;
    }
    if (!Files.isDirectory(existing)) {
      errors.accept("cannot use %s: %s is not a folder".formatted(folder.data(), existing));
      return;
    }
    if (!Files.isWritable(existing)) {
      warnings.accept(
          "this user cannot write to %s; check again as the user that runs the member"
              .formatted(existing));
    }
    try {
      if (folder.node().hasNode() && (folder.isBarred() || folder.node().hasState())) {
        folder.requireUsableByNode();
      } else if (folder.hasData()) {
        checkNames();
        checkDisk();
        Takeover.requireBothParts(folder);
        checkMembers(logEnd(), warnings);
      }
    } catch (AccessDeniedException e) {
      warnings.accept(
          "this user cannot read %s, so etcd's data is not checked".formatted(e.getFile()));
    } catch (TakeoverException e) {
      errors.accept(String.valueOf(e.getMessage()));
    }
  }

  /** Only for the real start: the node opens these ports when etcd is already barred. */
  public static void requireFreePorts(ServerConfig.Listen listen) throws IOException {
    List<SocketAddress> ports = new ArrayList<>();
    listen.etcdUrls().forEach(url -> ports.add(url.socket()));
    Stream.of(listen.clients(), listen.admin()).flatMap(Stream::ofNullable).forEach(ports::add);
    for (SocketAddress port : ports) {
      if (port instanceof UnixDomainSocketAddress file) {
        UnixPort.requireFree(file);
        if (file.getPath().toAbsolutePath().getParent() instanceof Path parent
            && !Files.isWritable(parent)) {
          throw new IOException(
              "cannot listen on %s: its folder is missing or read-only".formatted(file));
        }
        continue;
      }
      try (Socket socket = new Socket()) {
        socket.setReuseAddress(true);
        socket.bind(BindAddress.of(port));
      } catch (IOException e) {
        throw new IOException(
            "cannot listen on %s: %s".formatted(PortUrl.show(port), e.getMessage()));
      }
    }
  }

  private void checkNames() {
    Stream.of(folder.node().log(), folder.node().state())
        .filter(each -> Files.exists(each) && !folder.isBarred())
        .forEach(
            each ->
                errors.accept(
                    "a node needs the name %s; move that entry out of the folder".formatted(each)));
  }

  private void checkDisk() throws IOException {
    if (!folder.hasDatabase() || Files.exists(folder.copy())) {
      return;
    }
    long bytes = Files.size(folder.database());
    long lacking = room.lackingBytesToConvert(bytes);
    if (lacking > 0) {
      errors.accept(
          "the disk of %s lacks about %,d MiB to convert etcd's database of %,d MiB and then accept writes; free that much, enlarge the disk, or shrink the database with 'etcdctl defrag'"
              .formatted(folder.data(), WriteRoom.mebibytes(lacking), WriteRoom.mebibytes(bytes)));
    }
  }

  /** A log that etcd is writing can seem damaged. */
  private LogEnd logEnd() throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return EtcdLog.open(folder.wal(), folder.snap()).end();
      } catch (IOException e) {
        if (attempt < LOG_ATTEMPTS) {
          continue;
        }
        if (e instanceof FileSystemException) {
          throw e;
        }
        throw Takeover.refusalOfLog(e);
      }
    }
  }

  private void checkMembers(LogEnd log, Consumer<String> warnings) {
    for (FormerMember member : log.getMembersList()) {
      String address = FormerPeers.addressOf(member);
      if (log.getRestored() || member.getId() == log.getMember()) {
        continue;
      }
      String advice =
          "the move waits for every member, so start it, or run 'etcdctl member remove %x'"
              .formatted(member.getId());
      if (member.getName().isEmpty()) {
        errors.accept("etcd's member at %s has never started; %s".formatted(address, advice));
      } else if (!address.isEmpty() && !FormerPeerProbe.listens(address)) {
        warnings.accept(
            "etcd's member '%s' does not answer at %s; %s"
                .formatted(member.getName(), address, advice));
      }
    }
    Takeover.membersOf(log);
    if (log.getMembersList().stream().noneMatch(each -> each.getId() == log.getMember())) {
      errors.accept(TakeoverRules.NO_MEMBER);
    }
  }
}
