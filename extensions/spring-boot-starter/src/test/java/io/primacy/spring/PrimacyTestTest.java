package io.primacy.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.test.annotation.DirtiesContext;

/** Uses the annotation as an application does. */
@SpringBootTest(properties = "spring.application.name=payments")
@PrimacyTest
@DirtiesContext // A cached application would divert the log of later tests.
class PrimacyTestTest {

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import({Payments.class, Ends.class})
  static class Application {}

  static class Payments {
    @LeaderOnly
    int pay() {
      return 1;
    }
  }

  static class Ends {
    final List<EndReason> reasons = new CopyOnWriteArrayList<>();

    @EventListener
    void revoked(LeadershipEvent.Revoked event) {
      reasons.add(event.reason());
    }
  }

  @Autowired private TestLeadership test;
  @Autowired private Leadership leadership;
  @Autowired private Payments payments;
  @Autowired private Ends ends;

  @RepeatedTest(2)
  void aTestRevokesAndGrantsTheLeadership() {
    assertEquals(1, payments.pay());
    ends.reasons.clear();

    test.revoke();

    assertFalse(leadership.isHeld());
    assertEquals(List.of(EndReason.LEASE_EXPIRED), ends.reasons);
    assertThrows(NotLeadingException.class, payments::pay);

    test.grant();

    assertTrue(leadership.isHeld());
    assertEquals(1, payments.pay());
    test.revoke(); // The next test leads all the same.
  }
}
