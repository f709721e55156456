package dev.palisade.compatibility.upgrade;

/** Something that uses a cluster throughout an upgrade, and loses nothing by it. */
interface Workload {
  /** Checks what must hold whenever all nodes run. */
  void check() throws Exception;

  /** Ends the work, and checks all of it. */
  void finish() throws Exception;
}
