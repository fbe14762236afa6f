package io.primacy.lab.torture;

import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Checks an option that names the source tree of an earlier build. */
final class EarlierBuild {

  private EarlierBuild() {}

  /** Returns the absolute path of the tree if its nodes can run on the store. */
  static Path require(String option, Path tree, ClusterStore store, CommandSpec command) {
    Path earlier = tree.toAbsolutePath().normalize();
    String build = "Run './primacy demo --backend " + store.provider() + " --help' there";
    if (!Files.isDirectory(Cluster.librariesOf(earlier))) {
      throw new ParameterException(
          command.commandLine(), option + " = " + earlier + ": not built. " + build + ".");
    }
    Path node = Cluster.nodeTargetOf(earlier);
    if (Stream.of("dist/backends", "dist-atomix")
        .noneMatch(stores -> Files.isDirectory(node.resolve(stores).resolve(store.provider())))) {
      throw new ParameterException(
          command.commandLine(),
          "--backend = "
              + store.provider()
              + ": the build in "
              + earlier
              + " does not have this store. "
              + build
              + ", or name a later version.");
    }
    return earlier;
  }
}
