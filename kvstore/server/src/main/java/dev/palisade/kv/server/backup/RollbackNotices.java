package dev.palisade.kv.server.backup;

import dev.palisade.kv.backup.rollback.ArchiveEnd;
import dev.palisade.kv.backup.rollback.RollbackCheck;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.raft.clock.Hlc;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator what a {@link RollbackCheck} has found, and what to do. */
final class RollbackNotices {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.backup");
  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final RollbackCheck check;
  private final ServerConfig config;
  private final String target;
  private final Path note;
  private long nextLogNanos = System.nanoTime();
  private boolean hasLoggedSilence;

  RollbackNotices(RollbackCheck check, ServerConfig config, String target, Path note) {
    this.check = check;
    this.config = config;
    this.target = target;
    this.note = note;
  }

  /** For health. Any thread. */
  List<String> warnings() {
    return Stream.of(
            check.awaited().map(end -> "it waits, because " + choices(end)),
            check
                .silence()
                .map(
                    why ->
                        "it could not check yet whether its data is older than the archive: "
                            + why))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Logs what is due. One thread at a time. */
  void log() {
    Optional<ArchiveEnd> awaited = check.awaited();
    if (awaited.isPresent() && System.nanoTime() - nextLogNanos >= 0) {
      nextLogNanos = System.nanoTime() + REPEAT_NANOS;
      LOG.warn("this node waits, because {}", choices(awaited.get()));
    }
    Optional<String> silence = check.silence();
    if (silence.isPresent() && !hasLoggedSilence) {
      hasLoggedSilence = true;
      LOG.warn("going on without knowing whether the archive has later writes: {}", silence.get());
    }
  }

  private String choices(ArchiveEnd end) {
    String archive = ClusterArchive.homeOf(config.clusterId(), check.identity());
    return "its archive %s has entry %d of %s, which this node lacks, and no leader brings it. If a member is down, start it. If all run on older copies of their folders, stop them all, and choose. (1) Restore the archive: %s. (2) Go on without those writes: %s. Both end all old tokens, and raise the revisions. If this cluster is a clone, give it another backup-to instead. If a clone has written that entry, stop the clone, move the archive away, delete %s on each node, and restart them"
        .formatted(
            archive,
            end.index(),
            Instant.ofEpochMilli(Hlc.millis(end.hlc())),
            restore(archive, end),
            goOn(),
            note);
  }

  private String restore(String archive, ArchiveEnd end) {
    if (config.cluster().replacesLost()) {
      return "move all data folders away, and start all nodes with restore-from=" + archive;
    }
    int query = target.indexOf('?');
    String place = query < 0 ? target : target.substring(0, query);
    return "run \"palisade snapshot restore '%s/%s%s' --at-time %s\" for each node, with an empty --data folder and a new --cluster-id, as the manual's page on restores says"
        .formatted(
            place.replaceFirst("/$", ""),
            archive,
            target.substring(place.length()),
            Hlc.format(end.hlc()));
  }

  private String goOn() {
    String recover =
        "on the node with the newest LAST ENTRY in 'palisade inspect log FOLDER', run \"palisade recover --force-new-cluster --data %1$s --to %1$s-new --node-id %2$d --cluster-id NUMBER --members '%2$d=%3$s,%4$s'\" with an unused number"
            .formatted(
                config.data(),
                config.cluster().identity() == null ? config.self().value() : 1,
                MemberEndpoints.show(config.own().peers()),
                MemberEndpoints.show(config.own().clients()));
    return config.cluster().identity() == null
        ? recover + "; start it as that prints, and add the others on empty folders"
        : recover
            + "; put the new folder in the place of the old one, and start the node; add the others with 'palisade member add --voter URL', and start them on empty folders"
            + (config.cluster().replacesLost() ? "" : " with --join=true")
            + ". Under 'palisade etcd', start that node once with --force-new-cluster instead, and use 'etcdctl member add'";
  }
}
