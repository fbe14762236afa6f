package io.primacy.example.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;

/**
 * The kit refuses this example after a typical mistake. Each test compiles a copy with one changed
 * line, so the example needs no switches for mistakes, and the copy never falls behind it.
 */
@Tag("soak")
@EnabledOnOs(value = OS.LINUX, disabledReason = "ServersHarness needs Linux")
class WrongStoresTest {

  private static final String PACKAGE = "io.primacy.example.etcd";
  private static final String COPY = "io.primacy.example.wrong";

  @TempDir Path folder;

  @Test
  void aStoreThatReadsFromAnyMemberIsRefused() throws Exception {
    compileWith(
        ".get(bytes(prefix + key))",
        ".get(bytes(prefix + key), GetOption.builder().withSerializable(true).build())");

    requireFailure("READ-6", "READ-6 failed: A read of ");
  }

  @Test
  void aStoreThatLeavesReconnectingToTheLibraryIsRefused() throws Exception {
    compileWith("replaceSilentClient();", "");

    requireFailure("CALL-9", "the client did not try to connect for at least ");
  }

  private void compileWith(String right, String wrong) throws IOException {
    String backend = source("main", "EtcdBackend");
    assertTrue(backend.contains(right), () -> "EtcdBackend no longer contains " + right);
    List<String> arguments = new ArrayList<>();
    arguments.addAll(List.of("-proc:none", "-d", folder.toString()));
    arguments.addAll(List.of("-cp", System.getProperty("java.class.path")));
    arguments.add(copy("EtcdBackend", backend.replace(right, wrong)));
    arguments.add(copy("EtcdProvider", source("main", "EtcdProvider")));
    for (String name : List.of("EtcdHarness", "EtcdContainers", "EtcdOperator", "EtcdTckTest")) {
      arguments.add(copy(name, source("test", name)));
    }
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new)),
        "The exit code of the compiler");
  }

  private static String source(String kind, String name) throws IOException {
    return Files.readString(
        Path.of("src", kind, "java", PACKAGE.replace('.', '/'), name + ".java"));
  }

  private String copy(String name, String source) throws IOException {
    return Files.writeString(folder.resolve(name + ".java"), source.replace(PACKAGE, COPY))
        .toString();
  }

  private void requireFailure(String rule, String expected) throws Exception {
    URL[] classes = {folder.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
      List<String> failures =
          EngineTestKit.engine("junit-jupiter")
              .configurationParameter("tck.rules", rule)
              .configurationParameter("tck.reports", "target/tck-wrong")
              .selectors(selectClass(loader.loadClass(COPY + ".EtcdTckTest")))
              .execute()
              .allEvents()
              .failed()
              .map(event -> event.getRequiredPayload(TestExecutionResult.class))
              .map(result -> String.valueOf(result.getThrowable().orElseThrow().getMessage()))
              .toList();

      assertEquals(1, failures.size(), () -> "Failures of " + rule + ": " + failures);
      assertTrue(failures.get(0).contains(expected), failures.get(0));
    }
  }
}
