package dev.palisade.kv.migration.log;

import java.io.IOException;

/** A member has keys of etcd's v2 API, which Palisade does not serve. */
public final class V2DataException extends IOException {
  private static final long serialVersionUID = 1L;

  V2DataException(String evidence) {
    super("etcd has data of the v2 API, which cannot come along (" + evidence + ")");
  }
}
