package io.primacy.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Elections;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.File;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * An application that excludes a dependency of the starter, for example because its database is
 * another one. Only an application that needs the dependency is refused.
 */
@Tag("service")
class ExcludedDependencyTest {

  @ParameterizedTest
  @MethodSource
  void onlyAnApplicationThatNeedsTheDependencyIsRefused(
      String excluded, Map<String, String> applications) throws Exception {
    ClassLoader ofTest = Thread.currentThread().getContextClassLoader();
    Map<String, Object> expected = new HashMap<>(applications);
    expected.replaceAll((application, result) ->
        ((String) result)
            .replaceFirst(
                "(.+), (.+)", "Add $1 to the dependencies of the application: $2 needs it."));
    Map<String, Object> found = new HashMap<>();
    // It loads Spring and Primacy again, so that they do not find the dependency.
    try (URLClassLoader loader =
        new URLClassLoader(classPathWithout(excluded), ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader);
      Method start =
          loader.loadClass(Application.class.getName()).getMethod("start", String[].class);
      for (String application : applications.keySet()) {
        found.put(application, start.invoke(null, (Object) application.split(" ")));
      }
    } finally {
      Thread.currentThread().setContextClassLoader(ofTest);
    }
    assertEquals(expected, found);
  }

  /** Each application with its database, its work and a setting; and its store, or why it fails. */
  static Stream<Arguments> onlyAnApplicationThatNeedsTheDependencyIsRefused() {
    String mysql = "io.primacy:primacy-election-mysql, the store for elections in MySQL or MariaDB";
    return Stream.of(
        arguments(
            "extensions/mysql|fence-jdbc|mariadb-java-client",
            Map.of(
                "postgresql Plain",
                "postgres",
                "postgresql Fenced",
                "io.primacy:primacy-fence-jdbc, @LeaderOnly(fenced = true)",
                "mysql Plain",
                mysql,
                "postgresql Plain provider=mysql",
                mysql,
                "postgresql Plain mysql.url=jdbc:mysql://127.0.0.1/a",
                mysql)),
        arguments(
            "extensions/postgres",
            Map.of(
                "mariadb Plain",
                "mysql",
                "postgresql Plain",
                "io.primacy:primacy-election-postgres, the store for elections in PostgreSQL")),
        arguments(
            "postgresql|spring-jdbc|spring-tx",
            Map.of(
                "mariadb Plain",
                "mysql",
                "mariadb Fenced",
                "org.springframework.boot:spring-boot-starter-jdbc, @LeaderOnly(fenced = true)",
                "mariadb Plain postgres.url=jdbc:postgresql://127.0.0.1/a",
                "org.postgresql:postgresql, the store for elections in PostgreSQL")));
  }

  /* Each module and library has a folder with its name. */
  private static URL[] classPathWithout(String excluded) throws MalformedURLException {
    String path =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    List<URL> entries = new ArrayList<>();
    for (String entry : path.split(File.pathSeparator, -1)) {
      if (!entry.matches(".*/(primacy-)?(" + excluded + ")/.*")) {
        entries.add(Path.of(entry).toUri().toURL());
      }
    }
    return entries.toArray(URL[]::new);
  }

  /** Loaded without the dependency. */
  public static final class Application {

    static class Plain {
      @LeaderOnly
      void pay() {}
    }

    static class Fenced {
      @LeaderOnly(fenced = true)
      void pay() {}
    }

    private Application() {}

    /** Returns the name of the store, or why the application does not start. */
    public static String start(String... words) throws Exception {
      HikariDataSource source = new HikariDataSource();
      source.setJdbcUrl("jdbc:" + words[0] + "://127.0.0.1:" + FreePorts.one() + "/payments");
      String[] result = new String[1];
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(PrimacyAutoConfiguration.class))
          .withBean(DataSource.class, () -> source)
          .withBean(Class.forName(Application.class.getName() + "$" + words[1]))
          .withPropertyValues(
              "spring.application.name=payments",
              words.length == 2 ? "a=b" : "primacy.election." + words[2])
          .run(context -> {
            Throwable refused = context.getStartupFailure();
            while (refused != null && refused.getCause() != null) {
              refused = refused.getCause();
            }
            result[0] =
                refused == null
                    ? context.getBean(Elections.class).config().provider().name()
                    : refused.getMessage();
          });
      return result[0];
    }
  }
}
