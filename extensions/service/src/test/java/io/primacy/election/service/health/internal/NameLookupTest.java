package io.primacy.election.service.health.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.service.health.JdbcAccess;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameLookupTest {

  private final VirtualTime time = VirtualTime.seeded(1);
  private final List<Runnable> pending = new ArrayList<>();
  private final List<String> calls = new ArrayList<>();
  private final NameLookup lookup =
      new NameLookup(
          () -> calls.add("lookup"),
          NtpCheck.TYPE.schedule(),
          time.newLoop("health"),
          pending::add);

  @Test
  void theCheckRunsOnceAfterASlowLookup() {
    lookup.runAfterLookup(this::check);
    time.advance(Duration.ofSeconds(5));
    pending.get(0).run();
    time.advance(Duration.ofSeconds(1));
    assertThat(calls).containsExactly("lookup", "check");

    time.advance(Duration.ofMinutes(1));
    assertThat(calls).hasSize(2);
  }

  @Test
  void aLookupThatHangsDelaysOnlyOneCheck() {
    lookup.runAfterLookup(this::check);
    time.advance(Duration.ofSeconds(31));
    lookup.runAfterLookup(this::check);

    assertThat(calls).containsExactly("check", "check");
    assertThat(pending).hasSize(1);
  }

  @Test
  void noCheckRunsAfterClosing() {
    lookup.runAfterLookup(this::check);
    lookup.close();
    pending.get(0).run();
    time.advance(Duration.ofMinutes(1));

    assertThat(calls).containsExactly("lookup");
  }

  @ParameterizedTest
  @CsvSource({"PT5S, PT0S", "PT10S, PT0S", "PT20S, PT18S", "PT1H, PT30S"})
  void onlyRareChecksWait(Duration every, Duration limit) {
    assertThat(NameLookup.maxWait(Schedule.DEFAULT.withEvery(every))).isEqualTo(limit);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          jdbc:postgresql://a:1,b_2/ledger?ssl=true       | a b_2
          jdbc:sqlserver://a:1433;databaseName=x          | a
          jdbc:oracle:thin:clerk/se@cret@a:1521:x         | a
          jdbc:oracle:thin:@tcps://a/x                    | a
          jdbc:oracle:thin:@(ADDRESS=(HOST=a)(PORT=1521)) | a
          jdbc:oracle:thin:clerk/se@cr;et@a               | ''
          jdbc:h2:mem:x                                   | ''
          """)
  void onlyTheHostsOfADatabaseAreLookedUp(String url, String hosts) {
    JdbcAccess access = new JdbcAccess(url, Optional.empty(), Optional.empty(), Map.of());
    assertThat(String.join(" ", NameLookup.hostsOf(access.url())).replace("socket://", ""))
        .isEqualTo(hosts);
  }

  private void check() {
    calls.add("check");
  }
}
