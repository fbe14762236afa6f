package io.primacy.spring.internal.tx;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.fence.jdbc.FencedConnection;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.util.ReflectionUtils;

/** Tests the fields and connections of the proxy of a data source. */
final class DataSourceProxyTest {

  static class Regional extends DriverManagerDataSource {
    public final List<String> regions = List.of("north");
    final List<String> tenants = List.of("shop");
    private final List<String> shards = List.of("one"); // The enclosing class can read it.
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        HikariDataSource.class,
        DriverManagerDataSource.class,
        LazyConnectionDataSourceProxy.class
      })
  void noFinalFieldOfALibraryIsWritten(Class<? extends DataSource> type) {
    Object proxy = DataSourceProxy.of(BeanUtils.instantiateClass(type), () -> true);
    ReflectionUtils.doWithFields(
        type,
        field -> assertThat(field.get(proxy)).as(field.toString()).isNull(),
        field ->
            Modifier.isFinal(field.getModifiers())
                && !Modifier.isStatic(field.getModifiers())
                && field.trySetAccessible());
  }

  @Test
  void theApplicationCanStillReadTheFieldsOfItsOwnDataSource() {
    Regional proxy = (Regional) DataSourceProxy.of(new Regional(), () -> true);
    assertThat(proxy.regions).containsExactly("north");
    assertThat(proxy.tenants).containsExactly("shop");
    assertThat(proxy.shards).containsExactly("one");
  }

  @Test
  void aConnectionWithOtherCredentialsIsFencedToo() throws SQLException {
    DataSource proxy =
        (DataSource) DataSourceProxy.of(new DriverManagerDataSource("jdbc:h2:mem:"), () -> true);
    try (Connection connection = proxy.getConnection("auditor", "")) {
      assertThat(connection).isInstanceOf(FencedConnection.class);
    }
  }
}
