package io.primacy.spring.internal.methods;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.spring.internal.methods.RefusedCall.Caller;
import io.primacy.spring.internal.methods.RefusedCall.Role;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RefusedCallTest {

  /* The roles in which a call is skipped: first without arguments, then with them. */
  @ParameterizedTest
  @CsvSource({
    "CONFIRMING,          '',                             ''",
    "SCHEDULER,           STANDBY CHANGING FORMER_LEADER, STANDBY CHANGING FORMER_LEADER",
    "STARTUP,             STANDBY CHANGING FORMER_LEADER, STANDBY CHANGING FORMER_LEADER",
    "LEADERSHIP_LISTENER, STANDBY CHANGING FORMER_LEADER, ''",
    "SCHEDULED_METHOD,    STANDBY CHANGING,               ''",
    "OTHER,               STANDBY,                        ''"
  })
  void aCallIsSkippedAsDocumented(Caller caller, String withoutArguments, String withArguments) {
    assertThat(skippedIn(new RefusedCall(caller, false))).isEqualTo(withoutArguments);
    assertThat(skippedIn(new RefusedCall(caller, true))).isEqualTo(withArguments);
  }

  private static String skippedIn(RefusedCall call) {
    List<String> roles =
        Arrays.stream(Role.values()).filter(call::isSkipped).map(Role::name).toList();
    return String.join(" ", roles);
  }
}
