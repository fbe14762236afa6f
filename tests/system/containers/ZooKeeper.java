import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Starts a server as the official image does: with the number in ZOO_MY_ID. */
final class ZooKeeper {

  private ZooKeeper() {}

  public static void main(String[] arguments) throws Exception {
    Path number = Path.of("/data/myid");
    if (Files.notExists(number)) {
      Files.writeString(number, System.getenv().getOrDefault("ZOO_MY_ID", "1"));
    }
    QuorumPeerMain.main(arguments);
  }
}
