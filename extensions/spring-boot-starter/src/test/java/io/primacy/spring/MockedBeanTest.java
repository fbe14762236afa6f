package io.primacy.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.mockito.Mockito.when;

import io.primacy.election.NotLeadingException;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.convention.TestBean;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

/** An application's tests can still mock a bean that has a {@code @LeaderOnly} method. */
@SpringBootTest
@DirtiesContext // A cached application would divert the log of later tests.
class MockedBeanTest {

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import({Payments.class, Reports.class, Reminders.class})
  static class Application {}

  static class Payments {
    @LeaderOnly(fenced = true) // Although this application has no database.
    public int pay() {
      return 1;
    }
  }

  static class Reports {
    @LeaderOnly
    public int write() {
      return 2;
    }
  }

  static class Reminders {
    @LeaderOnly
    public int send() {
      return 3;
    }
  }

  @MockitoBean private Payments payments;
  @TestBean private Reports reports;
  @MockitoSpyBean private Reminders reminders;
  @Autowired private TestLeadership leadership;

  static Reports reports() {
    return new Reports();
  }

  @Test
  void aReplacementIsNotGuardedButASpyIs() {
    when(payments.pay()).thenReturn(7);
    assertEquals(3, reminders.send());

    leadership.revoke();

    assertEquals(7, payments.pay());
    assertEquals(2, reports.write());
    assertThrows(NotLeadingException.class, reminders::send);
  }
}
