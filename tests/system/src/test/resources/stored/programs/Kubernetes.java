import io.primacy.kubernetes.KubernetesProcesses;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs an API server until it is terminated. Creates DIR/ready when nodes can use it. */
class Kubernetes {

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    KubernetesProcesses processes = new KubernetesProcesses(directory);
    Runtime.getRuntime().addShutdownHook(new Thread(processes::stop));
    processes.start();
    Files.createFile(directory.resolve("ready"));
    Thread.currentThread().join();
  }
}
