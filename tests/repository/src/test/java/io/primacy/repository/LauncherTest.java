package io.primacy.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.testing.NeedsLinux;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launchers of an installation and of the source tree. Scripts replace Java and Maven. */
class LauncherTest {

  private static final String STATES = "-Dprimacy.log.transitions=";
  private static final Path SHARED = Path.of("../../packaging/launcher.sh");

  @TempDir Path directory;
  private Path launcher;
  private Path options;

  @BeforeEach
  void install() throws Exception {
    launcher = directory.resolve("primacy");
    Files.copy(Path.of("../../packaging/primacy"), launcher);
    Files.copy(SHARED, directory.resolve("launcher.sh"));
    options = directory.resolve("options");
    Path java = Files.createDirectories(directory.resolve("java/bin")).resolve("java");
    Files.writeString(
        java,
        """
        #!/bin/sh
        case " $* " in
          *' -version '*) echo 'openjdk version "25.0.1"' >&2 ;;
          *' -Xshare:dump '*) touch "${3#*=}"; printf '%s\\n' "$@" $JAVA_TOOL_OPTIONS >"${0%/java/bin/java}/dump$4" ;;
          *' io.primacy.election.node.Main '*) printf '%s\\n' "$@" >"${0%/java/bin/java}/options" ;;
        esac
        """);
    assertTrue(java.toFile().setExecutable(true));
    Files.createFile(Files.createDirectory(directory.resolve("lib")).resolve("a.jar"));
    // Otherwise the launcher writes it in the background, while the directory is being deleted.
    assertThat(createArchive()).isEmpty();
  }

  private String run(String... command) throws Exception {
    ProcessBuilder start = new ProcessBuilder(command);
    start.environment().put("JAVA_HOME", directory.resolve("java").toString());
    start.environment().put("PRIMACY_OPTS", STATES + "INFO");
    start.environment().keySet().removeAll(List.of("PRIMACY_URL", "PRIMACY_CONFIG"));
    start.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPTIONS"));
    ScriptResult result = ScriptResult.of(start);
    assertEquals(0, result.code(), result.output());
    return result.output();
  }

  private List<String> statesOptions(String... command) throws Exception {
    var _ = run(command);
    return Files.readAllLines(options).stream().filter(each -> each.startsWith(STATES)).toList();
  }

  @Test
  @Tag("slow")
  @NeedsLinux("the options of script")
  void onlyProgramsGetTheStatesOfTheWorkByDefault() throws Exception {
    String run = "bash " + launcher + " run";
    assertEquals(List.of(STATES + "INFO"), statesOptions("bash", "-c", run));
    // Java uses the last one, so a user can still choose.
    assertEquals(
        List.of(STATES + "WARN", STATES + "INFO"),
        statesOptions("script", "--quiet", "--return", "--command", run, "/dev/null"));
  }

  @ParameterizedTest
  @Tag("slow")
  @NeedsLinux("the launcher forks only there")
  @CsvSource({
    "'', run, true",
    "'', exec, true",
    "'', status, false",
    "OSTYPE=darwin, run, false",
    "JAVA_TOOL_OPTIONS=-Djdk.lang.Process.launchMechanism=VFORK, run, false",
    "JDK_JAVA_OPTIONS=@own, exec, false"
  })
  void nodesForkUnlessTheUserHasChosen(String variable, String command, boolean forks)
      throws Exception {
    Files.writeString(directory.resolve("own"), "-Djdk.lang.Process.launchMechanism=VFORK");

    assertEquals(
        forks,
        optionsWith(variable, "primacy", command)
            .contains("-Djdk.lang.Process.launchMechanism=FORK"));
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          JAVA_TOOL_OPTIONS=-XX:+UseG1GC                                 | false
          JDK_JAVA_OPTIONS='-ea "-XX:+UseZGC"'                           | false
          _JAVA_OPTIONS=-XX:+UseParallelGC                               | false
          JAVA_TOOL_OPTIONS=-XX:+AggressiveHeap                          | false
          JAVA_TOOL_OPTIONS='-XX:VMOptionsFile="with space"'             | false
          JAVA_TOOL_OPTIONS=-XX:Flags=flags                              | false
          JDK_JAVA_OPTIONS=@nested                                       | false
          depth=full JDK_JAVA_OPTIONS=@long                              | false
          PRIMACY_SUPERVISOR_OPTS=@nested                                | false
          JAVA_TOOL_OPTIONS=                                             | true
          JAVA_TOOL_OPTIONS='-XX:+UseContainerSupport -XX:+PrintGC'      | true
          JAVA_TOOL_OPTIONS=-XX:+UseG1GC JDK_JAVA_OPTIONS=-XX:-UseG1GC   | true
          JDK_JAVA_OPTIONS='@comment @missing'                           | true
          JDK_JAVA_OPTIONS=@endless                                      | true
          """)
  void bothLaunchersChooseACollectorUnlessTheUserHas(String variables, boolean chooses)
      throws Exception {
    Files.writeString(directory.resolve("with space"), "-ea\r\n-XX:+UseG1GC\r\n");
    Files.writeString(directory.resolve("flags"), "+UseG1GC");
    Files.writeString(directory.resolve("nested"), "# It's here:\n'-XX:VMOptionsFile=with space'");
    Files.writeString(directory.resolve("long"), "-cp " + "a.jar:".repeat(9_000) + " -XX:+UseG1GC");
    Files.writeString(directory.resolve("comment"), "-ea # -XX:+UseG1GC");
    Files.writeString(directory.resolve("endless"), "@endless");

    for (String script : List.of(launcher.toString(), launcherOfASourceTree())) {
      assertEquals(
          chooses, optionsWith(variables, script, "exec").contains("-XX:+UseSerialGC"), script);
    }
  }

  @Test
  @Tag("slow")
  void theSharedClassDataArchiveIsWrittenWithoutTheUsersCollector() throws Exception {
    Path dump = directory.resolve("dump-XX:-AOTClassLinking");
    assertThat(Files.readAllLines(dump)).contains("-XX:+UseG1GC");
    Files.delete(dump);
    Files.delete(directory.resolve("cache/classes.txt"));

    run("env", "JAVA_TOOL_OPTIONS=-XX:+UseZGC", "bash", launcher.toString(), "--create-archive");

    assertThat(Files.readAllLines(dump)).contains("-XX:+UseG1GC").doesNotContain("-XX:+UseZGC");
  }

  @Test
  @Tag("slow")
  void onlyTheUnlinkedArchiveIsWrittenWithTheUsersOptions() throws Exception {
    Files.delete(directory.resolve("cache/classes.txt"));
    Files.delete(directory.resolve("cache/linked.txt"));

    run("env", "JAVA_TOOL_OPTIONS=-Xmx40g", "bash", launcher.toString(), "--create-archive");

    assertThat(directory.resolve("dump-XX:-AOTClassLinking")).content().contains("-Xmx40g");
    assertThat(directory.resolve("dump-XX:+AOTClassLinking")).content().doesNotContain("-Xmx40g");
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          PRIMACY_OPTS=                                         | status | linked
          PRIMACY_OPTS='-Dprimacy.log=INFO -Xmx256m'            | exec   | linked
          JAVA_TOOL_OPTIONS=-Xmx2g                              | run    | linked
          PRIMACY_SUPERVISOR_OPTS=-javaagent:a.jar              | status | linked
          PRIMACY_SUPERVISOR_OPTS=-javaagent:a.jar              | exec   | classes
          PRIMACY_OPTS=-javaagent:a.jar                         | exec   | classes
          PRIMACY_OPTS=                                         | --help | classes
          PRIMACY_OPTS=@options                                 | status | classes
          PRIMACY_OPTS=-Djava.system.class.loader=a.Loader      | status | classes
          JAVA_TOOL_OPTIONS=-Dcom.sun.management.jmxremote      | status | classes
          JAVA_TOOL_OPTIONS=-Xmx40g                             | status | classes
          JDK_JAVA_OPTIONS='--add-modules java.se'              | status | classes
          _JAVA_OPTIONS=-XX:+UseZGC                             | status | classes
          """)
  void theLinkedArchiveIsUsedOnlyWithOptionsThatKeepIt(
      String variables, String command, String archive) throws Exception {
    assertThat(optionsWith(variables, launcher.toString(), command))
        .contains("-XX:SharedArchiveFile=" + directory.resolve("cache/" + archive + ".jsa"));
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({
    "status, 1",
    "exec job --once -- backup, 1",
    "exec ledger -- server --once, 4",
    "run, 4"
  })
  void onlyLongRunningNodesUseTheOptimizingCompiler(String command, int level) throws Exception {
    assertThat(optionsWith("", launcher.toString(), command))
        .contains("-XX:TieredStopAtLevel=" + level);
  }

  @Test
  @Tag("slow")
  void optionsThatTuneTheDefaultCollectorKeepIt() throws Exception {
    String tuning = "PRIMACY_OPTS='-XX:+UseStringDeduplication -XX:MaxGCPauseMillis=100'";

    assertThat(optionsWith(tuning, launcher.toString(), "status"))
        .doesNotContain("-XX:+UseSerialGC", "-XX:+UseTransparentHugePages");
  }

  @Test
  @Tag("slow")
  void aSupervisorStartsBesideTheInitialHeapOfAService() throws Exception {
    for (String script : List.of(launcher.toString(), launcherOfASourceTree())) {
      assertThat(optionsWith("JAVA_TOOL_OPTIONS=-Xms1g", script, "exec"))
          .contains("-Xms16m", "-Xmx64m");
      assertThat(optionsWith("_JAVA_OPTIONS=-Xms1g", script, "exec")).doesNotContain("-Xmx64m");
    }
  }

  private List<String> optionsWith(String variables, String script, String command)
      throws Exception {
    String line = "cd \"$0\" && " + variables + " bash \"$1\" " + command;
    run("bash", "-c", line, directory.toString(), script);
    return Files.readAllLines(options);
  }

  @Test
  void bothLaunchersFilterDeserializationEvenWithoutArguments() throws Exception {
    for (String script : List.of(launcher.toString(), launcherOfASourceTree())) {
      run("bash", script);

      assertThat(Files.readAllLines(options))
          .contains("-Djdk.serialFilter=java.management/*;java.rmi/*;java.lang.*;!*")
          .endsWith("io.primacy.election.node.Main");
      Files.delete(options);
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"java/bin/java, -60", "java/bin/java, 60", "lib/a.jar, 60"})
  void theClassDataArchiveIsWrittenAgainAfterAnUpdate(String file, int seconds) throws Exception {
    assertThat(createArchive()).contains("is up to date");

    Files.setLastModifiedTime(
        directory.resolve(file), FileTime.from(Instant.now().plusSeconds(seconds)));

    assertThat(createArchive()).isEmpty();
  }

  private String createArchive() throws Exception {
    return run("bash", launcher.toString(), "--create-archive");
  }

  /* Otherwise a measurement or a test of faults would run the code from before a change. */
  @ParameterizedTest
  @Tag("slow")
  @CsvSource({
    "status, election-raft, true",
    "status, extensions/postgres, true",
    "status, extensions/spring-boot-starter, false",
    "demo, election-zookeeper, true",
    "demo, tools/lab, true",
    "bench, tools/bench, true",
    "bench, election-raft, true",
    "bench, tools/lab, true",
    "bench, extensions/fence-jdbc, true",
    "bench, extensions/spring-boot-starter, true",
    "bench, tck, true",
    "bench, tests/spring-application, true"
  })
  void aCommandOfTheSourceTreeIsBuiltAgainAfterAChange(
      String command, String module, boolean usesIt) throws Exception {
    String inTree = launcherOfASourceTree();
    Path sources = Files.createDirectories(tree().resolve(module).resolve("src/main"));
    assertThat(run("bash", inTree, command)).contains("first use");
    assertEquals("", run("bash", inTree, command));

    Files.setLastModifiedTime(sources, FileTime.from(Instant.now().plusSeconds(60)));

    assertEquals(usesIt, run("bash", inTree, command).contains("the sources changed"));
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({
    "demo, -Donly.store=zookeeper -Dwith.server.zookeeper -pl tools/lab",
    "demo --backend mysql, -Donly.store=mysql -Dwith.server.mysql -pl tools/lab",
    "demo --move-to postgres, -Dwith.server.postgres -Dwith.server.mysql -pl tools/lab",
    "torture --backend=raft --json, -Donly.store=raft -Dwith.server.raft -pl tools/lab",
    "demo --backend zokeeper, -Donly.store=zookeeper -Dwith.server.zookeeper -pl tools/lab",
    "flows, -Donly.store=postgres -Dwith.server.postgres -pl tools/lab",
    "flows --backend MYSQL, -Donly.store=mysql -Dwith.server.mysql -pl tools/lab",
    "bench, -Dbench -Dwith.server.postgres -Dwith.server.mysql -pl tools/bench",
    "status, -pl extensions/node",
    "status --url jdbc:postgresql://db1/app, -Donly.store=postgres -pl extensions/node",
    "watch --url=jdbc:mariadb://db1/app, -Donly.store=mysql -pl extensions/node",
    "serve --url zookeeper://zk1:2181, -Donly.store=zookeeper -pl extensions/node",
    "status --url etcd://e1:2379, -pl extensions/node",
    "help demo, -Donly.store=zookeeper -Dwith.server.zookeeper -pl tools/lab"
  })
  void aCommandBuildsOnlyWhatItNeeds(String command, String options) throws Exception {
    var _ = run("bash", "-c", "bash " + launcherOfASourceTree() + " " + command);

    String maven = Files.readString(tree().resolve("arguments"));
    assertThat(maven)
        .endsWith("-Dmaven.test.skip=true -Dkeep.dist=true " + options + " -am package\n");
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"status, true", "status -c n1.conf, false", "run, false", "backends, false"})
  void theVariableSelectsTheStoreUnlessAFileCanNameAnother(String command, boolean selects)
      throws Exception {
    run(
        "bash",
        "-c",
        "PRIMACY_URL=kubernetes://shop bash " + launcherOfASourceTree() + " " + command);

    assertEquals(
        selects, Files.readString(tree().resolve("arguments")).contains("-Donly.store=kubernetes"));
  }

  @Test
  @Tag("slow")
  void aBuildForAnotherStoreKeepsTheFilesOfARunningDemo() throws Exception {
    String inTree = launcherOfASourceTree();
    assertThat(run("bash", inTree, "demo")).contains("first use");
    Path inLab = Files.createFile(tree().resolve("tools/lab/target/dist/in-use"));
    Path inNode = Files.createFile(tree().resolve("extensions/node/target/dist/in-use"));

    assertThat(run("bash", inTree, "demo", "--backend", "raft")).contains("first use");
    assertThat(run("bash", inTree, "status")).as("it needs all stores").contains("first use");

    assertTrue(Files.exists(inLab) && Files.exists(inNode));
    assertEquals("", run("bash", inTree, "demo"));
  }

  @Test
  @Tag("slow")
  void theLastBuildIsKeptIfTheToolsAreTooOldForANewOne() throws Exception {
    String inTree = launcherOfASourceTree();
    assertThat(run("bash", inTree, "status")).contains("first use");
    Path built = Files.createFile(tree().resolve("extensions/node/target/dist/in-use"));
    Files.setLastModifiedTime(
        tree().resolve("pom.xml"), FileTime.from(Instant.now().plusSeconds(60)));
    Files.writeString(tree().resolve("mvnw"), "#!/bin/sh\necho 'mvnw: too old' >&2\nexit 1\n");

    assertThat(run("bash", "-c", "! bash " + inTree + " status")).contains("mvnw: too old");

    assertThat(built).exists();
  }

  private Path tree() {
    return directory.resolve("tree");
  }

  /* Its Maven only records the arguments. */
  private String launcherOfASourceTree() throws Exception {
    Files.createFile(Files.createDirectory(tree()).resolve("pom.xml"));
    Path maven = tree().resolve("mvnw");
    Files.writeString(maven, "#!/bin/sh\necho \"$*\" >\"${0%/*}/arguments\"\n");
    assertTrue(maven.toFile().setExecutable(true));
    Files.copy(SHARED, Files.createDirectory(tree().resolve("packaging")).resolve("launcher.sh"));
    return Files.copy(Path.of("../../primacy"), tree().resolve("primacy")).toString();
  }
}
