package dev.palisade.client;

/** The node that leads the cluster, and its term. */
public record ClusterLeader(int leader, long term) {}
