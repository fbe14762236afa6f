package io.primacy.spring;

import io.primacy.spring.internal.testing.TestTimings;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestExecutionListeners;
import org.springframework.test.context.TestExecutionListeners.MergeMode;
import org.springframework.test.context.TestPropertySource;

/**
 * Replaces the election store with a simulated in-memory store. Add it to a test class with
 * {@code @SpringBootTest}. Each test begins as the leader. To revoke the leadership, let Spring
 * inject a {@link TestLeadership} into the test.
 *
 * <p>You do not need it if the test uses another database, such as H2.
 *
 * <p>Requires the artifact {@code primacy-tck} in test scope.
 */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Import(TestLeadership.Setup.class)
@TestExecutionListeners(
    listeners = TestLeadership.GrantBeforeEachTest.class,
    mergeMode = MergeMode.MERGE_WITH_DEFAULTS)
@TestPropertySource(
    properties = {
      TestTimings.LEASE,
      TestTimings.DRAIN_LIMIT,
      TestTimings.RENEW_EVERY,
      TestTimings.CALL_TIMEOUT
    })
public @interface PrimacyTest {}
