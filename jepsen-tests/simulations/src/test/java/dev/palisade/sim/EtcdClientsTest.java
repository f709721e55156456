package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients of etcd's API, beside native ones. */
class EtcdClientsTest {
  /** Expected failures: each is a fault of the store, and becomes a mutant once it is fixed. */
  @ParameterizedTest
  @CsvSource({
    "8, applies only a part of",
    "1, does not prove that it owns of/job/",
    "2, LeaseRevoke of"
  })
  void randomWorkFindsAKnownFault(long firstSeed, String finding) {
    boolean isFound =
        LongStream.range(firstSeed, firstSeed + 100)
            .mapToObj(seed -> Simulation.run(seed, Profile.ETCD, null).violation())
            .anyMatch(failure -> failure != null && failure.message().contains(finding));

    assertThat(isFound).isTrue();
  }
}
