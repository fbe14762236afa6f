package io.primacy.election.service.internal.config;

import io.primacy.election.Candidacy;
import io.primacy.election.Names;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.JdbcAccess;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads {@code primacy.health} and {@code primacy.database}, the sections that decide whether a
 * node may lead.
 */
public final class HealthSections {

  private static final Setting<Duration> EVERY =
      Setting.duration("every", "the interval between checks").optional();
  private static final Setting<Duration> TIMEOUT =
      Setting.duration("timeout", "the timeout of one check").optional();
  private static final Setting<Integer> FALL =
      Setting.integer("fall", "consecutive failures until it is unhealthy").optional();
  private static final Setting<Integer> RISE =
      Setting.integer("rise", "consecutive successes until it is healthy again").optional();
  private static final Setting<List<String>> ELECTIONS =
      Setting.list("elections", "the elections that depend on it").optional();

  private static final List<Setting<?>> COMMON = List.of(EVERY, TIMEOUT, FALL, RISE, ELECTIONS);

  private static final Schedule DATABASE_SCHEDULE =
      new Schedule(Duration.ofSeconds(2), Duration.ofSeconds(2), 3, 2);
  /*
   * The liveness check is lenient, because its failure kills the program, and a busy program can be
   * slow to respond.
   */
  private static final Schedule ALIVE_SCHEDULE =
      new Schedule(Duration.ofSeconds(10), Duration.ofSeconds(9), 6, 1);
  private static final Setting<DatabaseType> DATABASE_TYPE =
      Setting.of(
              "type",
              "the kind of database",
              "write postgresql, or mysql, which includes MariaDB",
              Section.choice(
                  Map.of(
                      "postgresql",
                      DatabaseType.POSTGRESQL,
                      "postgres",
                      DatabaseType.POSTGRESQL,
                      "mysql",
                      DatabaseType.MYSQL,
                      "mariadb",
                      DatabaseType.MYSQL)))
          .withDefault(DatabaseType.POSTGRESQL);
  private static final Setting<Integer> BOOST =
      Setting.integer("boost", "what a writable server near this node adds to its priority")
          .checked(boost ->
              Section.require(
                  boost >= 0 && boost <= Candidacy.HIGHEST,
                  "write a number from 0 to " + Candidacy.HIGHEST))
          .withDefault(100);
  private static final Setting<Boolean> NEAR =
      Setting.flag("near", "whether the server is near this node").withDefault(false);

  /** The databases whose servers a node can ask for their role. */
  private enum DatabaseType {
    POSTGRESQL("jdbc:postgresql:"),
    MYSQL("jdbc:(mysql|mariadb):");

    private final String url;

    DatabaseType(String url) {
      this.url = url;
    }

    boolean hasUrl(JdbcAccess access) {
      return access.url().matches(url + ".*");
    }

    DatabaseConfig.RoleQuery query(JdbcAccess access) {
      return switch (this) {
        case POSTGRESQL -> new DatabaseConfig.Postgresql(access);
        case MYSQL -> new DatabaseConfig.Mysql(access);
      };
    }
  }

  /** A server before the database type is known. */
  private record Server(String name, boolean near, JdbcAccess access, Section section) {

    /* Rejects only the URL of another known type, because a wrapping driver can have any URL. */
    Optional<DatabaseConfig.Server> of(DatabaseType type) {
      for (DatabaseType other : DatabaseType.values()) {
        if (other != type && other.hasUrl(access)) {
          section.problem(
              "url",
              section.key()
                  + ".url is for another type of database: write primacy.database.type = "
                  + other.name().toLowerCase(Locale.ROOT)
                  + ".");
          return Optional.empty();
        }
      }
      return Optional.of(new DatabaseConfig.Server(name, near, type.query(access)));
    }
  }

  private final Section root;
  private final Map<String, Candidacy> candidacies;
  private final boolean needsDrivers;

  /**
   * @param needsDrivers false for a command, which runs no check and lacks the application's JDBC
   *     drivers
   */
  public HealthSections(Section root, Map<String, Candidacy> candidacies, boolean needsDrivers) {
    this.root = root;
    this.candidacies = candidacies;
    this.needsDrivers = needsDrivers;
  }

  public List<CheckConfig> checks() {
    Optional<Section> health = root.find("health", "primacy.health { checks { ... } }");
    if (health.isEmpty()) {
      return List.of();
    }
    health.get().refuseUnknownKeys(List.of("checks"));
    String example = "for example { disk { type = disk, directory = /var } }";
    if (!health.get().has("checks")) {
      health.get().reportMissingObject("checks", example);
    }
    List<CheckConfig> checks = new ArrayList<>();
    health
        .get()
        .section("checks", example)
        .entries("for example { type = stall }")
        .forEach((name, section) -> {
          if (!Names.isValid(name)) {
            section.problem(notAName(section, name));
          }
          if (name.equals("database") && root.has("database")) {
            section.problem(
                section.key() + ": section primacy.database uses this name. Choose another one.");
          }
          readType(section, CheckConfig.types(), "a check")
              .flatMap(type -> readCheck(name, section, type, COMMON, type.schedule()))
              .ifPresent(check -> {
                refuseIfBlindToJumps(section, check);
                checks.add(check);
              });
        });
    return List.copyOf(checks);
  }

  /*
   * A clock check sees a jump only while its last reading before the jump is within the window. That
   * must last for as many checks as it takes to become unhealthy.
   */
  private static void refuseIfBlindToJumps(Section section, CheckConfig check) {
    Duration needed = check.schedule().every().multipliedBy(check.schedule().fall());
    for (Setting<?> setting : check.type().settings()) {
      if (check.type().name().equals("clock")
          && setting.name().equals("window")
          && check.settings().get(setting) instanceof Duration window
          && window.compareTo(needed) <= 0) {
        section.problem(
            ("%s cannot fail after a jump of the clock, because the jump leaves its window (%d ms)"
                    + " before 'fall' checks have seen it. Set %1$s.window to more than %d ms, or"
                    + " lower %1$s.every or %1$s.fall.")
                .formatted(section.key(), window.toMillis(), needed.toMillis()));
      }
    }
  }

  /**
   * Reads {@code primacy.exec.alive}: the liveness check of the program that {@code primacy exec}
   * runs. It cannot be {@code tcp}, because the kernel accepts connections for a frozen program.
   */
  public Optional<CheckConfig> alive(Section section) {
    List<CheckConfig.Type> allowedTypes =
        CheckConfig.types().stream()
            .filter(type -> Set.of("http", "script").contains(type.name()))
            .toList();
    return readType(section, allowedTypes, "a check that notices a hung program")
        .flatMap(type ->
            readCheck("alive", section, type, List.of(EVERY, TIMEOUT, FALL), ALIVE_SCHEDULE));
  }

  /* The types are not a constant, because loading their classes would slow down every command. */
  private static Optional<CheckConfig.Type> readType(
      Section section, List<CheckConfig.Type> allowedTypes, String kind) {
    List<String> types = allowedTypes.stream().map(CheckConfig.Type::name).toList();
    Optional<String> typeName =
        section.read(Setting.text("type", "what to check: " + String.join(", ", types)));
    Optional<CheckConfig.Type> type =
        allowedTypes.stream()
            .filter(each -> each.name().equalsIgnoreCase(typeName.orElse("")))
            .findFirst();
    if (typeName.isPresent() && type.isEmpty()) {
      section.problem(
          "type",
          "%s.type = '%s' is not %s.".formatted(section.key(), typeName.get(), kind)
              + Section.nearest(typeName.get(), types, ""));
    }
    return type;
  }

  private Optional<CheckConfig> readCheck(
      String name,
      Section section,
      CheckConfig.Type type,
      List<Setting<?>> common,
      Schedule defaults) {
    return section
        .without("type")
        .read(combine(type.settings(), common))
        .flatMap(settings -> {
          Set<String> elections = dependentElections(section, settings);
          return readSchedule(section, settings, defaults)
              .filter(schedule -> Names.isValid(name))
              .map(schedule -> new CheckConfig(name, type, elections, schedule, settings));
        });
  }

  public Optional<DatabaseConfig> database() {
    return root.find("database", "primacy.database { servers { ... } }").flatMap(this::database);
  }

  private Optional<DatabaseConfig> database(Section section) {
    String example = "for example { pg1 { url = \"jdbc:postgresql://host/name\", near = true } }";
    Optional<Section> all = section.find("servers", example);
    if (!section.has("servers") || all.filter(found -> found.names().isEmpty()).isPresent()) {
      section.reportMissingObject("servers", example);
    }
    List<Server> servers = new ArrayList<>();
    all.map(found -> found.entries("for example { url = \"jdbc:...\" }"))
        .orElse(Map.of())
        .forEach((name, server) -> readServer(name, server).ifPresent(servers::add));
    return section
        .without("servers")
        .read(combine(List.of(DATABASE_TYPE, BOOST), COMMON))
        .flatMap(settings -> {
          Set<String> elections = dependentElections(section, settings);
          List<DatabaseConfig.Server> typedServers =
              servers.stream()
                  .flatMap(server -> server.of(settings.get(DATABASE_TYPE)).stream())
                  .toList();
          return readSchedule(section, settings, DATABASE_SCHEDULE)
              .map(schedule ->
                  new DatabaseConfig(typedServers, schedule, settings.get(BOOST), elections));
        })
        .filter(database -> checkFailback(section, database));
  }

  private Optional<Server> readServer(String name, Section section) {
    if (!Names.isValid(name)) {
      section.problem(notAName(section, name));
      return Optional.empty();
    }
    return section
        .read(combine(JdbcAccess.SETTINGS, List.of(NEAR)))
        .map(settings -> new Server(name, settings.get(NEAR), JdbcAccess.of(settings), section));
  }

  /*
   * Reports each election that gets a priority boost but has no failback, because a higher priority
   * alone does not replace a leader. Returns true if there is no such election.
   */
  private boolean checkFailback(Section section, DatabaseConfig database) {
    List<String> withoutFailback =
        candidacies.entrySet().stream()
            .filter(each -> database.boost() > 0 && !each.getValue().failback().isWanted())
            .map(Map.Entry::getKey)
            .filter(database::concerns)
            .toList();
    for (String election : withoutFailback) {
      section.problem(
          section.key()
              + ".boost moves the leader of '"
              + election
              + "' to the writable server only with failback: write failback { hold-off"
              + " = 30s } in that election, or "
              + section.key()
              + ".boost = 0.");
    }
    return withoutFailback.isEmpty();
  }

  private static Optional<Schedule> readSchedule(
      Section section, Settings settings, Schedule defaults) {
    Duration every = settings.find(EVERY).orElse(defaults.every());
    Duration defaultTimeout = defaults.timeout().compareTo(every) < 0 ? defaults.timeout() : every;
    return section.tryBuild(() ->
        new Schedule(
            every,
            settings.find(TIMEOUT).orElse(defaultTimeout),
            settings.find(FALL).orElse(defaults.fall()),
            settings.find(RISE).orElse(defaults.rise())));
  }

  private Set<String> dependentElections(Section section, Settings settings) {
    Set<String> known = new TreeSet<>(candidacies.keySet());
    Set<String> named = new TreeSet<>(settings.find(ELECTIONS).orElse(List.of()));
    for (String name : named) {
      // If no election could be read, that has its own error, so do not add another.
      if (!known.contains(name) && !known.isEmpty()) {
        section.problem(
            ELECTIONS.name(),
            section.key()
                + ".elections names '"
                + Excerpt.of(name)
                + "', in which this node is not a candidate."
                + Section.nearest(name, known, ""));
      }
    }
    return named;
  }

  private static String notAName(Section section, String name) {
    return section.key() + ": '" + name + "' is not a valid name: write " + Names.FORM + ".";
  }

  /*
   * Joins two lists of settings. Without drivers, a JDBC URL cannot be validated, so any text is
   * accepted.
   */
  private List<Setting<?>> combine(List<Setting<?>> first, List<Setting<?>> second) {
    List<Setting<?>> all = new ArrayList<>(first);
    all.addAll(second);
    if (!needsDrivers) {
      all.replaceAll(each ->
          JdbcAccess.SETTINGS.contains(each) && each.name().equals("url")
              ? Setting.text(each.name(), each.meaning()).secret()
              : each);
    }
    return all;
  }
}
