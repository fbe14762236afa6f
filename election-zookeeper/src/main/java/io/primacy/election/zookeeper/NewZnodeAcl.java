package io.primacy.election.zookeeper;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Settings;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.zookeeper.data.ACL;

/**
 * Chooses the ACL of the znodes that this process creates, because a znode does not inherit one.
 *
 * <p>A node takes it from its settings. A command often has only a URL and a login, so without
 * {@code acl} it copies the ACL of the namespace's znode. Its records are then as protected as
 * those of the nodes, and the nodes can use them.
 */
final class NewZnodeAcl {

  private final List<ACL> configured;
  private final boolean copiesNamespace;
  private final String namespacePath;
  private final ZookeeperErrors errors;

  NewZnodeAcl(BackendContext context, Layout layout, ZookeeperErrors errors) {
    this.configured = ZookeeperSettings.acl(context.settings());
    this.copiesNamespace =
        context.clientOnly() && context.settings().find(ZookeeperSettings.ACL).isEmpty();
    this.namespacePath = layout.namespacePath();
    this.errors = errors;
  }

  /**
   * Refuses a node that has a login but no {@code acl}. Neither value is a safe default: with
   * {@code open} the login protects nothing, and {@code creator} can lock out other logins.
   */
  static void requireChoice(ClientSetup setup) {
    Optional<String> login = describeLogin(setup);
    if (login.isPresent()
        && !setup.context().clientOnly()
        && setup.context().settings().find(ZookeeperSettings.ACL).isEmpty()) {
      throw new BackendException(
          "This node logs in to ZooKeeper with "
              + login.get()
              + ", but primacy.election.zookeeper.acl is not set, so the login would not protect its"
              + " records. Set acl = creator to admit only this login and those in writers and"
              + " readers, or acl = open to let every ZooKeeper client change the leader. For"
              + " the old store of a move, these keys begin with primacy.election.move-from.");
    }
  }

  private static Optional<String> describeLogin(ClientSetup setup) {
    Settings settings = setup.context().settings();
    if (settings.find(ZookeeperSettings.AUTH).isPresent()) {
      return Optional.of("primacy.election.zookeeper.auth");
    }
    if (setup.sasl().hasLogin()) {
      return Optional.of("SASL, from the JAAS configuration");
    }
    return setup.certificate().isConfigured()
        ? Optional.of("a client certificate")
        : Optional.empty();
  }

  /** Finds the ACL for a new znode at this path. Asks each time, because nodes can change it. */
  void find(
      ZookeeperSession session,
      String path,
      Consumer<List<ACL>> onSuccess,
      Consumer<BackendException> onFailure) {
    if (!copiesNamespace) {
      onSuccess.accept(configured);
      return;
    }
    session.readAcl(
        namespacePath,
        found -> {
          List<ACL> acl = found.orElse(configured);
          if (acl.stream().anyMatch(NewZnodeAcl::isMasked)) {
            onFailure.accept(cannotCopy(path));
          } else {
            onSuccess.accept(acl);
          }
        },
        code -> onFailure.accept(errors.reportFailure("create", path, code)));
  }

  /*
   * A server shows "user:x" instead of a digest to a client without the permission "admin". A copy
   * of that would admit nobody.
   */
  private static boolean isMasked(ACL entry) {
    return entry.getId().getScheme().equals("digest") && entry.getId().getId().endsWith(":x");
  }

  private BackendException cannotCopy(String path) {
    return BackendException.refused(
        "Request 'create "
            + path
            + "' failed: permission denied (NoAuth). A new znode gets the ACL of "
            + namespacePath
            + ", which only a client with the permission admin can copy. Use a login with full"
            + " access, or set primacy.election.zookeeper.acl and writers as on the nodes.");
  }
}
