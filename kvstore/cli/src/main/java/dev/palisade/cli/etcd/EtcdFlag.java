package dev.palisade.cli.etcd;

import java.util.List;

/**
 * A flag of etcd.
 *
 * @param isSwitch whether it is true or false, and so takes its value only after {@code =}
 * @param wasExperimental whether some release has it with {@code experimental-} in front
 */
public record EtcdFlag(String name, boolean isSwitch, boolean wasExperimental) {
  static EtcdFlag flag(String name) {
    return new EtcdFlag(name, false, false);
  }

  static EtcdFlag toggle(String name) {
    return new EtcdFlag(name, true, false);
  }

  EtcdFlag experimental() {
    return new EtcdFlag(name, isSwitch, true);
  }

  public List<String> spellings() {
    return wasExperimental ? List.of(name, "experimental-" + name) : List.of(name);
  }
}
