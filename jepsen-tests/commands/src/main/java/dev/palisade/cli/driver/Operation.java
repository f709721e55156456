package dev.palisade.cli.driver;

import java.util.List;

/** The operations that a driver can measure. */
public enum Operation {
  /** Writes of existing keys. */
  put,

  /** Reads of single keys. */
  get,

  /** Writes that compare the key's revision. Each ends when a watch has delivered its event. */
  update,

  /** Reads of the pages of a list of all keys, at one revision. */
  list,

  /** A thread takes a lock of its own, writes a key under it, and releases it. */
  job,

  /** A thread runs jobs, and asks for its next lock during each write if its client can. */
  loop,
  /** As a job, but all threads want one lock. */
  queue;

  /** What one client of etcd's API can measure. */
  public static final List<Operation> OF_ETCD_API = List.of(put, get, update, list);

  public static final List<Operation> OF_LOCKS = List.of(put, job, loop, queue);
}
