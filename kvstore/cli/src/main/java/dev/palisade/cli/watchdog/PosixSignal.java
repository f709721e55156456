package dev.palisade.cli.watchdog;

import java.util.List;

/** Signals, with their numbers on Linux and on macOS. */
enum PosixSignal {
  HUP(1, 1),
  INT(2, 2),
  QUIT(3, 3),
  USR1(10, 30),
  USR2(12, 31),
  PIPE(13, 13),
  ALRM(14, 14),
  TERM(15, 15),
  CONT(18, 19),
  TSTP(20, 18),
  TTIN(21, 21),
  TTOU(22, 22),
  XFSZ(25, 25),
  WINCH(28, 28);

  /** The command gets these if {@code palisade lock} does. The JVM lets no program catch QUIT. */
  static final List<PosixSignal> PASSED_ON = List.of(HUP, INT, USR1, USR2, ALRM, TERM, WINCH);

  private final int onLinux;
  private final int onMac;

  PosixSignal(int onLinux, int onMac) {
    this.onLinux = onLinux;
    this.onMac = onMac;
  }

  int number() {
    return Libc.IS_LINUX ? onLinux : onMac;
  }

  /** Its bit in a set of signals. */
  long bit() {
    return 1L << (number() - 1);
  }

  void sendTo(long pid) {
    Libc.call("kill", pid, number());
  }
}
