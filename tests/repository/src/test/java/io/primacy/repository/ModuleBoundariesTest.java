package io.primacy.repository;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the dependencies between modules on the compiled classes. */
class ModuleBoundariesTest {

  private static final String OURS = "io.primacy..";
  private static final String API = "io.primacy.election";
  private static final String SPI = "io.primacy.election.spi..";
  private static final String HELPERS = "io.primacy.election.internal..";
  private static final String CORE = "io.primacy.election.core..";

  private static final String TCK = "io.primacy.election.tck..";
  private static final String SERVICE = "io.primacy.election.service..";
  private static final String NODE = "io.primacy.election.node..";
  private static final String ZOOKEEPER = "io.primacy.election.zookeeper..";
  private static final String JDBC = "io.primacy.election.jdbc..";
  private static final String POSTGRES = "io.primacy.election.postgres..";
  private static final String MYSQL = "io.primacy.election.mysql..";
  private static final String KUBERNETES = "io.primacy.election.kubernetes..";
  private static final String RAFT = "io.primacy.election.raft..";
  private static final String ATOMIX = "io.primacy.election.atomix..";
  private static final String FENCE = "io.primacy.fence..";
  private static final String[] BACKENDS = {
    ZOOKEEPER, JDBC, POSTGRES, MYSQL, KUBERNETES, RAFT, ATOMIX
  };

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .importPaths(
              Stream.of(
                      "election-api",
                      "tck",
                      "election-zookeeper",
                      "extensions/jdbc",
                      "extensions/postgres",
                      "extensions/mysql",
                      "extensions/kubernetes",
                      "election-raft",
                      "election-atomix",
                      "extensions/fence-jdbc",
                      "extensions/service",
                      "extensions/node")
                  .map(module -> Path.of("../..", module, "target", "classes"))
                  .toList());

  static Stream<String> backends() {
    return Stream.of(BACKENDS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        API,
        TCK,
        SERVICE,
        NODE,
        ZOOKEEPER,
        JDBC,
        POSTGRES,
        MYSQL,
        KUBERNETES,
        RAFT,
        ATOMIX,
        FENCE
      })
  void everyModuleIsSeen(String module) {
    assertThat(CLASSES).as(() -> "no class found in " + module).anyMatch(resideInAPackage(module));
  }

  @Test
  void theCoreIsUsedOnlyByItsOwnModule() {
    noClasses()
        .that()
        .resideOutsideOfPackages(API, SPI, CORE)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(CORE)
        .check(CLASSES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"io.primacy.election.node.(*)..", "io.primacy.election.service.(*).."})
  void thePackagesOfAModuleHaveNoCycle(String packages) {
    SlicesRuleDefinition.slices().matching(packages).should().beFreeOfCycles().check(CLASSES);
  }

  @ParameterizedTest
  @ValueSource(strings = {TCK, ZOOKEEPER, JDBC, POSTGRES, MYSQL, KUBERNETES, RAFT, ATOMIX})
  void theFilesOfAModuleHaveNoCycle(String module) {
    SlicesRuleDefinition.slices()
        .assignedFrom(
            new SliceAssignment() {
              @Override
              public SliceIdentifier getIdentifierOf(JavaClass type) {
                return resideInAPackage(module).test(type)
                    ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
                    : SliceIdentifier.ignore();
              }

              @Override
              public String getDescription() {
                return "the files of " + module;
              }
            })
        .should()
        .beFreeOfCycles()
        // JUnit needs @ExtendWith on the test class that the extension then runs.
        .ignoreDependency(
            "io.primacy.election.tck.ElectionTck", "io.primacy.election.tck.TckExtension")
        .check(CLASSES);
  }

  @ParameterizedTest
  @MethodSource("backends")
  void aBackendUsesOnlyTheApiTheSpiAndTheHelpers(String backend) {
    String shared = backend.equals(POSTGRES) || backend.equals(MYSQL) ? JDBC : backend;
    noClasses()
        .that()
        .resideInAPackage(backend)
        .should()
        .dependOnClassesThat(
            resideInAPackage(OURS).and(not(resideInAnyPackage(API, SPI, HELPERS, shared, backend))))
        .check(CLASSES);
  }

  @ParameterizedTest
  @ValueSource(strings = {API, SPI, CORE, TCK, SERVICE, NODE, FENCE})
  void otherModulesDoNotDependOnABackend(String module) {
    noClasses()
        .that()
        .resideInAPackage(module)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(BACKENDS)
        .allowEmptyShould(true)
        .check(CLASSES);
  }

  /* The fence and the MySQL store must judge a server alike, so they share that one rule. */
  @Test
  void theFenceUsesOnlyTheApiTheHelpersAndTheDurabilityRule() {
    noClasses()
        .that()
        .resideInAPackage(FENCE)
        .should()
        .dependOnClassesThat(
            resideInAPackage(OURS)
                .and(not(resideInAnyPackage(API, HELPERS, FENCE)))
                .and(not(type(MysqlDurability.class))))
        .check(CLASSES);
  }

  @Test
  void theServiceUsesOnlyTheApiAndTheSpi() {
    noClasses()
        .that()
        .resideInAPackage(SERVICE)
        .should()
        .dependOnClassesThat(
            resideInAPackage(OURS).and(not(resideInAnyPackage(API, HELPERS, SPI, SERVICE))))
        .check(CLASSES);
  }

  @Test
  void theServiceNeedsNoMicrometerOutsideItsMetrics() {
    noClasses()
        .that()
        .resideInAPackage(SERVICE)
        .and()
        .resideOutsideOfPackage("io.primacy.election.service.metrics")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.micrometer..", "io.primacy.election.service.metrics")
        .check(CLASSES);
  }

  /* A missing export would show only in an application on the module path. */
  @Test
  void theHelpersAreExportedToTheClassPathToo() {
    assertThat(Path.of("../../election-api/src/main/java/module-info.java"))
        .content()
        .contains(
            "exports io.primacy.election.internal.admin;",
            "exports io.primacy.election.internal.stores;",
            "exports io.primacy.election.internal.text;");
  }

  @Test
  void anElectionNeedsNoFence() {
    noClasses()
        .that()
        .resideOutsideOfPackages(FENCE, NODE)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(FENCE)
        .check(CLASSES);
  }

  @Test
  void noOtherPackageDependsOnTheNodePackage() {
    noClasses()
        .that()
        .resideOutsideOfPackage(NODE)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(NODE)
        .check(CLASSES);
  }

  @Test
  void everyPackageIsNullMarked() {
    assertThat(CLASSES.stream().findAny()).isPresent();
    CLASSES.stream()
        .map(type -> type.getPackage())
        .distinct()
        .forEach(pack ->
            assertTrue(
                pack.isAnnotatedWith(NullMarked.class),
                () -> pack.getName() + " has no @NullMarked package-info"));
  }
}
