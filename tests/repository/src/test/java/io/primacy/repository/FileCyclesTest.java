package io.primacy.repository;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The source files of the tools have no cyclic dependencies. */
class FileCyclesTest implements SliceAssignment {

  static List<String> builtTools() {
    return Boolean.getBoolean("bench") ? List.of("lab", "bench") : List.of("lab");
  }

  @ParameterizedTest
  @MethodSource("builtTools")
  void theFilesOfAModuleHaveNoCycle(String module) {
    SlicesRuleDefinition.slices()
        .assignedFrom(this)
        .should()
        .beFreeOfCycles()
        .check(
            new ClassFileImporter()
                .importPath(Path.of("../../tools", module, "target", "classes")));
  }

  @Override
  public SliceIdentifier getIdentifierOf(JavaClass type) {
    return SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""));
  }

  @Override
  public String getDescription() {
    return "the files of the module";
  }
}
