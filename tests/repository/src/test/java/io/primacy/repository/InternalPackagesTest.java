package io.primacy.repository;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the direction of the dependencies between a module's internal packages. The rules are the
 * "May use" sentences in each package-info, so those cannot become outdated.
 */
@Tag("slow")
class InternalPackagesTest {

  private static final Pattern MAY_USE = Pattern.compile("May use (.*?})\\.");
  private static final Pattern NAME = Pattern.compile("\\{@code ([a-z.]+)}");

  @SuppressWarnings("ImmutableEnumChecker") // Nothing changes the imported classes.
  enum Artifact {
    CORE("election-api", "io.primacy.election.core"),
    STARTER("extensions/spring-boot-starter", "io.primacy.spring.internal"),
    KIT("tck", "io.primacy.election.tck.internal"),
    KUBERNETES("extensions/kubernetes", "io.primacy.election.kubernetes.internal");

    final Path directory;
    final String internal;
    final JavaClasses classes;

    Artifact(String folder, String internal) {
      this.directory = Path.of("../..", folder);
      this.internal = internal;
      this.classes =
          new ClassFileImporter()
              .importPath(directory.resolve("target/classes").resolve(internal.replace('.', '/')));
    }

    String packageInfo(String name) throws IOException {
      Path file = Path.of("src/main/java", name.replace('.', '/'), "package-info.java");
      return Files.readString(directory.resolve(file)).replaceAll("[\\s*]+", " ");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPackageUsesOnlyItsParentsAndWhatItsPackageInfoAllows(Artifact module) throws IOException {
    List<String> packages =
        module.classes.stream().map(JavaClass::getPackageName).distinct().toList();
    assertThat(packages).isNotEmpty();
    for (String name : packages) {
      String info = module.packageInfo(name);
      assertThat(info).contains("Start at", "@NullMarked");
      List<String> allowed = new ArrayList<>(packages);
      allowed.removeIf(other -> !(name + ".").startsWith(other + "."));
      Matcher mayUse = MAY_USE.matcher(info);
      if (mayUse.find()) {
        NAME.matcher(mayUse.group(1))
            .results()
            .forEach(other -> allowed.add(module.internal + "." + other.group(1)));
      }
      assertThat(allowed).isSubsetOf(packages);
      noClasses()
          .that()
          .resideInAPackage(name)
          .should()
          .dependOnClassesThat(
              resideInAPackage(module.internal + "..")
                  .and(resideOutsideOfPackages(allowed.toArray(String[]::new))))
          .check(module.classes);
    }
  }

  @ParameterizedTest
  @EnumSource
  void thePackagesHaveNoCycle(Artifact module) {
    SlicesRuleDefinition.slices()
        .matching(module.internal + ".(*)..")
        .should()
        .beFreeOfCycles()
        .check(module.classes);
  }

  /* The kit's *Rules classes are tests of the specification's rules, not decisions. */
  @ParameterizedTest
  @EnumSource(names = {"CORE", "STARTER", "KUBERNETES"})
  void rulesUseNoClockThreadLogOrIo(Artifact module) {
    noClasses()
        .that()
        .haveNameMatching(".*(Rules|Safety)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "java.io", "java.nio.file", "java.net..", "java.sql", "..internal.client")
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching(".*\\.(System|Thread|Clock|TimeSource|Random|EventLoop|NodeLoop)(\\$.*)?")
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching(".*\\.(CoreContext|ElectionBackend|RecordClient|StoreClient)")
        .orShould()
        .dependOnClassesThat(
            resideInAPackage("java.util.concurrent..").and(not(type(TimeUnit.class))))
        .orShould()
        .callMethodWhere(
            target(nameMatching("now")).and(target(owner(resideInAPackage("java.time")))))
        .check(module.classes);
  }
}
