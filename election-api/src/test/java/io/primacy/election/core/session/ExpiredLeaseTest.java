package io.primacy.election.core.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Lease.Moment;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log names what a person can correct, and not only that a lease has expired. */
class ExpiredLeaseTest {

  private static final long LEASE = Duration.ofSeconds(10).toNanos();

  /* All times in milliseconds, since the last renewal. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # monotonic | wall  | suspended | standstill | cause
          10000       | 10000 | 0         | 0          | the store confirmed no renewal for 10000 ms. Access denied
          10000       | 70000 | 0         | 0          | the store confirmed no renewal for 10000 ms. Access denied
          3000        | 63000 | 60000     | 0          | the machine was suspended for 60000 ms
          12000       | 42000 | 30000     | 9000       | the machine was suspended for 30000 ms
          3000        | 63000 |           | 0          | the wall clock went 60000 ms ahead of the monotonic clock: it was set, or the machine was suspended
          9999        | 10001 |           | 0          | the store confirmed no renewal for 9999 ms. Access denied
          14000       | 14000 | 0         | 11000      | this process did not run for 11000 ms. Check its memory and garbage collection, and the load of the machine
          14000       | 14000 |           | 11000      | this process did not run for 11000 ms. Check its memory and garbage collection, and the load of the machine
          """)
  void theCauseFollowsFromTheClocks(
      long monotonic, long wall, Long suspended, long standstill, String cause) {
    OptionalLong before = suspended == null ? OptionalLong.empty() : OptionalLong.of(7);
    OptionalLong after =
        suspended == null ? OptionalLong.empty() : OptionalLong.of(7 + suspended * 1_000_000);
    assertEquals(
        cause,
        ExpiredLease.describeCause(
            new Lease.Renewal(new Moment(-5, 1_000, before), LEASE),
            new Moment(-5 + monotonic * 1_000_000, 1_000 + wall, after),
            standstill * 1_000_000,
            Optional.of("Access denied")));
  }
}
