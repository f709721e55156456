package dev.palisade.kv.edge.audit;

/** Records what clients do. Thread-safe; never blocks. */
public interface AuditTrail {
  /** Records nothing. */
  AuditTrail NONE =
      new AuditTrail() {
        @Override
        public boolean wants(AuditedAction.Kind kind) {
          return false;
        }

        @Override
        public void add(AuditedAction action) {}
      };

  /** Whether actions of this kind are recorded. */
  boolean wants(AuditedAction.Kind kind);

  /** Records an action of a kind that it wants. */
  void add(AuditedAction action);
}
