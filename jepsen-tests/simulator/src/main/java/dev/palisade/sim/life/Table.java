package dev.palisade.sim.life;

/**
 * The tables of the state, from docs/internals/formats-state.md. The first byte of a row's key
 * names one.
 */
enum Table {
  META(1),
  KEYS(2),
  VERSIONS_OF_KEYS(3),
  FENCES(5),
  PROTECTIONS(6),
  SESSIONS(7),
  EPOCHS(9),
  CHANGES(10),
  LEASES(11),
  LEASED_KEYS(12),
  PLACES(13),
  HISTORIES_OF_FENCES(14),
  QUOTAS(15),
  TERMS(16),
  PARTS_OF_CHANGES(17),
  CARRIED_TOKENS(20),
  ROLES_AND_PRINCIPALS(30);

  private final int number;

  Table(int number) {
    this.number = number;
  }

  static Table of(byte[] key) {
    for (Table table : values()) {
      if (table.number == key[0]) {
        return table;
      }
    }
    throw new IllegalArgumentException("unknown table " + key[0] + "; add it to " + Table.class);
  }
}
