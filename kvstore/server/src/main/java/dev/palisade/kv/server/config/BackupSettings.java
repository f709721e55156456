package dev.palisade.kv.server.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where and how a cluster keeps its archive.
 *
 * @param target a folder or a bucket
 * @param keyFile null for no encryption
 * @param backlogBytes how much log a node keeps while the archive lacks it
 * @param checkSeconds how often the leader reads every object; 0 for never
 * @param rehearseSeconds how often the leader restores the newest moment; 0 for never
 */
public record BackupSettings(
    String target,
    @Nullable Path keyFile,
    long keepSeconds,
    long backlogBytes,
    long checkSeconds,
    long rehearseSeconds) {}
