package dev.palisade.kv.server.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.proto.kv.HealthCheck;
import dev.palisade.proto.kv.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueProofsTest {
  @ParameterizedTest
  @CsvSource({
    "READ, ann, true",
    "PROTECT, ann, true",
    "WRITE, ann, false",
    "READ, stranger, false"
  })
  void aCallerLearnsOnlyOfPrefixesThatItMayReadOrProtect(Verb verb, String caller, boolean learns) {
    byte[] own = "own/".getBytes(UTF_8);
    Role role = new Role("r", List.of(new Rule(List.of(verb), Interval.ofPrefix(own), null)));
    Principal ann =
        new Principal("ann", List.of("r"), List.of(new Credential.Certificate(1, "ann")));
    Policy policy =
        new Policy(true, new TreeMap<>(Map.of("r", role)), new TreeMap<>(Map.of("ann", ann)));

    StatusResponse status =
        ValueProofs.addedTo(
            StatusResponse.getDefaultInstance(),
            "mixed-locks",
            List.of("payroll/".getBytes(UTF_8), own),
            policy,
            new Proof.Certificate(caller));

    assertThat(status.getChecksList())
        .allMatch(HealthCheck::getPassed)
        .extracting(HealthCheck::getDetail)
        .isEqualTo(learns ? List.of("'own/'") : List.of());
  }
}
