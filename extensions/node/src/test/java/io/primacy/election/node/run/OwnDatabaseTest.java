package io.primacy.election.node.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A database that only the application can query, registered as docs/develop/health-checks.md shows
 * it.
 */
class OwnDatabaseTest {

  private static final Path PAGE = Path.of("..", "..", "docs", "develop", "health-checks.md");
  private static final Path THIS =
      Path.of("src", "test", "java", OwnDatabaseTest.class.getName().replace('.', '/') + ".java");
  private static final Pattern JAVA =
      Pattern.compile("```java\n(builder\\.database.*?)```", Pattern.DOTALL);
  private static final Duration SOON = Duration.ofSeconds(60);

  private final VirtualTime time = VirtualTime.seeded(3);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections elections = store.elections("n1");
  private final Databases databases = new Databases();

  /** Stands for the application's database, which has one writer at a time. */
  private static final class Databases {

    private final Map<String, Boolean> writers = new HashMap<>(Map.of("db1", true, "db2", false));

    boolean writes(String host, Duration unused) {
      return writers.getOrDefault(host, false);
    }
  }

  private void addDatabase(ElectionService.Builder builder) {
    builder.database(
        new DatabaseConfig(
            List.of(
                new DatabaseConfig.Server("here", true, limit -> role("db1", limit)),
                new DatabaseConfig.Server("there", false, limit -> role("db2", limit))),
            Schedule.DEFAULT,
            100, // Added to the priority while "here" is writable.
            Set.of("ledger"))); // Empty for all elections and shards.
  }

  private DatabaseConfig.Role role(String host, Duration limit) {
    return databases.writes(host, limit)
        ? DatabaseConfig.Role.PRIMARY
        : DatabaseConfig.Role.STANDBY;
  }

  @AfterEach
  void close() {
    elections.closeAsync();
    time.advance(SOON);
    store.close();
  }

  @Test
  void theLeaderFollowsTheDatabaseOfTheApplication() {
    ElectionService.Builder service = service(Failback.after(Duration.ofSeconds(2)));
    addDatabase(service);
    ElectionService node = service.build();
    node.start();
    assertTrue(time.runUntil(this::leads, SOON));
    time.advance(SOON);
    assertEquals(Map.of("boost", "database+100"), attributes());

    databases.writers.put("db1", false);
    time.advance(SOON);

    assertFalse(leads());
    assertEquals(
        "database: no server is writable: here standby, there standby", attributes().get("health"));
    assertEquals("database", node.status().checks().get(0).name(), "it is shown");
    databases.writers.put("db2", true);
    assertTrue(time.runUntil(this::leads, SOON));
    assertEquals(Map.of(), attributes());
  }

  @Test
  void allErrorsOfTheSectionAreReported() {
    DatabaseConfig.Server server =
        new DatabaseConfig.Server("here", true, limit -> DatabaseConfig.Role.STANDBY);
    DatabaseConfig.Server nameless = new DatabaseConfig.Server("", false, server.access());
    DatabaseConfig own =
        new DatabaseConfig(
            List.of(server, server, nameless), Schedule.DEFAULT, 1, Set.of("ledger", "legder"));
    ElectionService.Builder service =
        service(Failback.NEVER)
            .database(own)
            .database(own)
            .healthCheck(
                new NamedCheck(
                    "database",
                    Set.of(),
                    Schedule.DEFAULT,
                    limit -> HealthCheck.Result.healthy("")));

    List<String> problems =
        assertThrows(ConfigurationException.class, service::build).problems().stream()
            .distinct()
            .toList();

    assertEquals(6, problems.size(), () -> String.join("\n", problems));
    assertEquals("Two databases are configured. Remove one of them.", problems.get(0));
    assertEquals(
        "Health check 'database' has the name that the database uses. Choose another name.",
        problems.get(1));
    assertEquals("The database has two servers 'here'. Rename one of them.", problems.get(2));
    assertThat(problems.get(3)).startsWith("The database has a server '': write ");
    assertEquals(
        "The database moves the leader of 'ledger' to the writable server only if that election"
            + " allows failback. Configure failback { hold-off = 30s } there, or set the boost to"
            + " 0.",
        problems.get(4));
    assertEquals(
        "The database belongs to election 'legder', in which this node is not a candidate."
            + " Candidate in: ledger.",
        problems.get(5));
  }

  @Test
  void theDocumentedExampleMatchesTheTestedCode() throws IOException {
    Matcher block = JAVA.matcher(Files.readString(PAGE));
    assertTrue(block.find(), "health-checks.md shows no database of an application's own");
    String shown = block.group(1).indent(4);
    assertThat(Files.readString(THIS)).as(shown).contains(shown.strip());
  }

  private ElectionService.Builder service(Failback failback) {
    return ElectionService.builder(elections)
        .environment(time)
        .candidate("ledger", Candidacy.plain().withFailback(failback));
  }

  private boolean leads() {
    return elections.election("ledger").leadership().isPresent();
  }

  private Map<String, String> attributes() {
    return elections
        .election("ledger")
        .view()
        .orElseThrow()
        .candidate("n1")
        .orElseThrow()
        .attributes();
  }
}
