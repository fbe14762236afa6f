package io.primacy.spring.internal.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.annotations.LeaderOnlyMethod;
import io.primacy.spring.internal.jobs.JobNames.Kind;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A job whose name changes counts as never run, and so runs again. */
final class JobNamesTest {

  private final JobNames names = new JobNames();

  interface Reports {

    @LeaderOnly
    void daily();
  }

  private static LeaderOnlyMethod dailyOf(String bean) throws NoSuchMethodException {
    Method method = Reports.class.getMethod("daily");
    return new LeaderOnlyMethod(bean, method, method.getAnnotation(LeaderOnly.class));
  }

  @Test
  void eachScheduleKeepsItsNameInWhateverOrderSpringSchedulesIt() throws Exception {
    LeaderOnlyMethod daily = dailyOf("reports");
    List.of(Kind.RATE, Kind.DELAY, Kind.CRON).forEach(kind -> names.reserve(daily, kind));
    assertThat(names.take(daily, Kind.CRON)).contains("reports.daily-3");
    assertThat(names.take(daily, Kind.RATE)).contains("reports.daily");
    assertThat(names.take(daily, Kind.DELAY)).contains("reports.daily-2");

    names.release("reports.daily-2");

    assertThat(names.take(daily, Kind.CRON)).as("after a refresh").contains("reports.daily-2");
  }

  @Test
  void theNameOfAJobIsThatOfItsOwnBeanWhateverItsScope() throws Exception {
    names.reserve(dailyOf("invoices"), Kind.RATE);
    assertThat(names.take(dailyOf("scopedTarget.reports"), Kind.RATE)).contains("reports.daily");
  }

  @Test
  void aLongNameKeepsItsEnd() throws Exception {
    assertThat(names.take(dailyOf("a".repeat(200)), Kind.RATE))
        .contains("a".repeat(104) + ".daily");
  }
}
