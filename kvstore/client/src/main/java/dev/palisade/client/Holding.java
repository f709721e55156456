package dev.palisade.client;

/**
 * What one principal holds of the limits that all share.
 *
 * @param principal it may have been dropped; empty for callers that are no principal
 * @param answers that its sessions keep for retries
 * @param placeBytes of the places that its leases have in locks
 */
public record Holding(
    String principal,
    long sessions,
    long answers,
    long answerBytes,
    long leases,
    long placeBytes) {}
