package io.primacy.election.zookeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.internal.stores.StoreWarning;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Settings;
import io.primacy.election.zookeeper.ZookeeperSettings.Access;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Finds the znodes of a namespace that are <i>open</i>, which means that any client can modify
 * them. A node with {@code acl = creator} restricts access to them.
 */
/*
 * Restricting access must never lock a node out, whatever its credentials are and whenever it is
 * restarted. Each node with acl = creator therefore first adds its identity to the ACL of its own
 * session record. It restricts access only when each session record contains an identity that
 * keeps access. In a rolling restart, the last node to restart does this. If two nodes start at
 * once, at least one of them sees both identities.
 *
 * Only the permissions of world:anyone are ever removed, so nodes with different settings do not
 * undo each other's changes. An ACL does not change the version of its record, so elections
 * continue.
 */
final class NamespaceAccess {

  /** With more znodes, a list of their names could exceed the client's maximum response size. */
  static final int MAX_ZNODES = 8_000;

  /** Limits the requests in flight, because session renewals queue behind them. */
  private static final int MAX_IN_FLIGHT = 64;

  private static final ACL ANYONE = new ACL(Perms.ALL, Ids.ANYONE_ID_UNSAFE);

  /** The server replaces this with the identities of the client that sets it. */
  private static final ACL THIS_NODE = new ACL(Perms.ALL, Ids.AUTH_IDS);

  private final ZookeeperConnection connection;
  private final ZookeeperErrors errors;
  private final String root;
  private final String namespacePath;
  private final boolean restrictsExisting;
  private final List<ACL> configuredAcl;
  private final Settings settings;
  private final ClientCertificate certificate;

  NamespaceAccess(
      ZookeeperConnection connection,
      ZookeeperErrors errors,
      Layout layout,
      ClientCertificate certificate,
      BackendContext context) {
    this.certificate = certificate;
    this.connection = connection;
    this.errors = errors;
    this.root = layout.root();
    this.namespacePath = layout.namespacePath();
    this.restrictsExisting = ZookeeperSettings.restrictsExisting(context);
    this.settings = context.settings();
    this.configuredAcl = ZookeeperSettings.writersAndReadersAcl(context.settings());
  }

  /**
   * Restricts access if the settings require it. Completes the call with warnings.
   *
   * @param localSessionPath the path of this node's session record
   */
  void check(String localSessionPath, CompletableFuture<List<String>> call) {
    connection.whenConnected(
        call,
        session -> {
          check(session.zooKeeper(), localSessionPath, call, /* identityAdded= */ false)
              .thenCompose(findings ->
                  findings.isEmpty() ? checkRoot(session.zooKeeper()) : completedFuture(findings))
              .handle((findings, failure) -> complete(call, findings, failure));
        });
  }

  private boolean complete(
      CompletableFuture<List<String>> call, List<String> findings, @Nullable Throwable failure) {
    List<String> warnings = new ArrayList<>();
    Optional<String> expiry = certificate.expiryWarning();
    if (failure == null) {
      warnings.addAll(findings);
    } else {
      Throwable cause = failure.getCause() == null ? failure : failure.getCause();
      boolean refused =
          cause instanceof KeeperException response
              && !ZookeeperErrors.isConnectionLoss(response.code());
      boolean tooManyZnodes = cause instanceof BackendException;
      // A failure normally fails the call, and the node retries the check. It becomes a warning if
      // there are too many znodes, or if a persistent refusal would hide that the certificate is
      // about to expire.
      if (!tooManyZnodes && !(refused && expiry.isPresent())) {
        return call.completeExceptionally(explain(cause));
      }
      warnings.add(String.valueOf(explain(cause).getMessage()));
    }
    expiry.ifPresent(warnings::add);
    return call.complete(warnings);
  }

  /*
   * Reads all ACLs, restricts them if possible, and returns warnings. Starts over after each
   * change, because other nodes create and change znodes meanwhile.
   */
  private CompletableFuture<List<String>> check(
      ZooKeeper zooKeeper,
      String localSessionPath,
      CompletableFuture<?> call,
      boolean identityAdded) {
    if (call.isDone()) {
      return completedFuture(List.of());
    }
    List<ZnodeAcl> found = new ArrayList<>(); // Parents first.
    return collect(zooKeeper, List.of(namespacePath), found)
        .thenCompose(collected -> {
          Optional<ZnodeAcl> localSession =
              found.stream().filter(znode -> znode.path.equals(localSessionPath)).findFirst();
          if (!restrictsExisting || localSession.isEmpty()) {
            return completedFuture(openZnodeWarnings(found, List.of()));
          }
          if (localSession.get().isOpen() && !identityAdded) {
            return setAcl(zooKeeper, localSession.get(), Arrays.asList(ANYONE, THIS_NODE))
                .thenCompose(added -> check(zooKeeper, localSessionPath, call, added));
          }
          Set<Id> writers = localSession.get().writers();
          List<String> lockedOutNodes =
              nodesLosingAccess(found, Layout.parent(localSessionPath), writers);
          List<ZnodeAcl> toRestrict =
              found.stream()
                  .filter(znode -> !restrictedAcl(znode, writers).equals(znode.acl))
                  .toList();
          boolean open = found.stream().anyMatch(ZnodeAcl::isOpen);
          // The check ends if nothing is left to restrict, or if a node would be locked out.
          return toRestrict.isEmpty() || (open && !lockedOutNodes.isEmpty())
              ? completedFuture(openZnodeWarnings(found, lockedOutNodes))
              : forEachInBatches(
                      toRestrict, znode -> setAcl(zooKeeper, znode, restrictedAcl(znode, writers)))
                  .thenCompose(changed ->
                      check(zooKeeper, localSessionPath, call, /* identityAdded= */ true));
        });
  }

  /*
   * Warns if the root is open. A node does not restrict the root, because other namespaces may
   * share it. An unreadable ACL causes no warning, because a client that may not read the ACL may
   * not change it either.
   */
  private CompletableFuture<List<String>> checkRoot(ZooKeeper zooKeeper) {
    if (root.equals("/") || !ZookeeperSettings.hasAccess(settings, Access.CREATOR)) {
      return completedFuture(List.of());
    }
    return getAcl(zooKeeper, root)
        .exceptionally(refused -> Optional.empty())
        .thenApply(found ->
            found.filter(ZnodeAcl::isOpen).isEmpty()
                ? List.of()
                : List.of(
                    StoreWarning.unsafe(
                        "Any ZooKeeper client can change "
                            + root
                            + " (its ACL contains world:anyone), and so take the name of a new"
                            + " namespace. Run 'addauth' with the credentials of the nodes in"
                            + " zkCli.sh, then 'setAcl "
                            + root
                            + " auth::cdrwa'.")));
  }

  /**
   * Returns the nodes that would lose access if only these writers and the configured ones had it.
   */
  private List<String> nodesLosingAccess(
      List<ZnodeAcl> found, String sessionsPath, Set<Id> writers) {
    Set<Id> kept = new HashSet<>(writers);
    configuredAcl.stream().filter(ZnodeAcl::allowsChanges).map(ACL::getId).forEach(kept::add);
    return found.stream()
        .filter(znode -> Layout.parent(znode.path).equals(sessionsPath))
        .filter(znode -> Collections.disjoint(znode.writers(), kept))
        .map(znode -> znode.path.substring(sessionsPath.length() + 1))
        .toList();
  }

  /*
   * Computes a znode's restricted ACL. It replaces write access for anyone with access for this
   * node, and adds the configured writers and readers. A client without the "admin" permission sees
   * only part of each digest.
   */
  private List<ACL> restrictedAcl(ZnodeAcl znode, Set<Id> writers) {
    List<ACL> restricted = new ArrayList<>(znode.acl);
    boolean open = restricted.removeIf(ZnodeAcl::allowsChangesByAnyone);
    if (open && writers.stream().noneMatch(id -> restricted.contains(new ACL(Perms.ALL, id)))) {
      restricted.add(THIS_NODE);
    }
    configuredAcl.stream().filter(entry -> !restricted.contains(entry)).forEach(restricted::add);
    return restricted;
  }

  private List<String> openZnodeWarnings(List<ZnodeAcl> found, List<String> lockedOutNodes) {
    String advice =
        lockedOutNodes.isEmpty()
            ? "Set the same primacy.election.zookeeper.auth and primacy.election.zookeeper.acl = creator on all"
                + " nodes, and restart them one after another: the last one restricts access."
            : "Access is not restricted yet, because these nodes would lose it: "
                + lockedOutNodes.stream().limit(10).collect(Collectors.joining(", "))
                + (lockedOutNodes.size() > 10 ? " and others" : "")
                + ". Restart each with the primacy.election.zookeeper.auth and acl of this node. If they no"
                + " longer exist, "
                + manualFix();
    return found.stream()
        .filter(ZnodeAcl::isOpen)
        .limit(1)
        .map(znode ->
            "Any ZooKeeper client can change "
                + znode.path
                + " (its ACL contains world:anyone), and so appoint any leader. "
                + advice)
        .map(this::rate)
        .toList();
  }

  /* Open znodes are unsafe, unless the operator has written that they are meant to be open. */
  private String rate(String warning) {
    if (ZookeeperSettings.hasAccess(settings, Access.OPEN)) {
      return warning;
    }
    return StoreWarning.unsafe(
        ZookeeperSettings.hasAccess(settings, Access.CREATOR)
            ? warning
            : warning + " To accept this, set primacy.election.zookeeper.acl = open.");
  }

  private String manualFix() {
    return "an administrator must run 'addauth' with the credentials of the nodes in zkCli.sh, then"
        + " 'setAcl -R "
        + namespacePath
        + " auth::cdrwa'.";
  }

  private Throwable explain(Throwable cause) {
    if (!(cause instanceof KeeperException refused)) {
      return cause;
    }
    String verb = restrictsExisting ? "restrict access to" : "read the ACL of";
    String message = errors.explain(verb, String.valueOf(refused.getPath()), refused.code());
    boolean lacksAdmin = restrictsExisting && refused.code() == Code.NOAUTH;
    return new BackendException(
        message + (lacksAdmin ? " Otherwise, " + manualFix() : ""), refused);
  }

  /**
   * Adds these znodes and all their descendants to {@code found}. The list needs no lock, because
   * all responses arrive on one thread.
   */
  private CompletableFuture<Void> collect(
      ZooKeeper zooKeeper, List<String> paths, List<ZnodeAcl> found) {
    List<String> childPaths = new ArrayList<>();
    return forEachInBatches(
            paths,
            path ->
                getAcl(zooKeeper, path)
                    .thenCompose(znode -> {
                      znode.ifPresent(found::add);
                      int children =
                          znode.map(existing -> existing.stat.getNumChildren()).orElse(0);
                      checkZnodeCount(found.size() + children);
                      return children == 0
                          ? completedFuture(List.<String>of())
                          : children(zooKeeper, path);
                    })
                    .thenAccept(
                        names -> names.forEach(name -> childPaths.add(Layout.child(path, name)))))
        .thenCompose(collected ->
            childPaths.isEmpty() ? completedFuture(null) : collect(zooKeeper, childPaths, found));
  }

  private void checkZnodeCount(int znodes) {
    if (znodes > MAX_ZNODES) {
      throw new BackendException(
          "More than "
              + MAX_ZNODES
              + " znodes are below "
              + namespacePath
              + ", so their ACLs are not checked. To restrict access, "
              + manualFix());
    }
  }

  /** Sends a request for each item, at most {@link #MAX_IN_FLIGHT} at a time. */
  private static <T> CompletableFuture<Void> forEachInBatches(
      List<T> items, Function<T, CompletableFuture<?>> request) {
    CompletableFuture<Void> completion = completedFuture(null);
    for (int i = 0; i < items.size(); i += MAX_IN_FLIGHT) {
      List<T> batch = items.subList(i, Math.min(i + MAX_IN_FLIGHT, items.size()));
      completion =
          completion.thenCompose(before ->
              CompletableFuture.allOf(
                  batch.stream().map(request).toArray(CompletableFuture<?>[]::new)));
    }
    return completion;
  }

  private static CompletableFuture<Optional<ZnodeAcl>> getAcl(ZooKeeper zooKeeper, String path) {
    CompletableFuture<Optional<ZnodeAcl>> response = new CompletableFuture<>();
    zooKeeper.getACL(
        path,
        null,
        (rc, requestPath, context, acl, stat) ->
            complete(
                response, rc, path, Optional.of(new ZnodeAcl(path, acl, stat)), Optional.empty()),
        null);
    return response;
  }

  private static CompletableFuture<List<String>> children(ZooKeeper zooKeeper, String path) {
    CompletableFuture<List<String>> response = new CompletableFuture<>();
    zooKeeper.getChildren(
        path,
        /* watch= */ false,
        (int rc, String requestPath, Object context, List<String> names) ->
            complete(response, rc, path, names, List.of()),
        null);
    return response;
  }

  private static CompletableFuture<Boolean> setAcl(
      ZooKeeper zooKeeper, ZnodeAcl znode, List<ACL> acl) {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    zooKeeper.setACL(
        znode.path,
        acl,
        znode.stat.getAversion(),
        (rc, requestPath, context, stat) ->
            complete(response, rc, znode.path, /* result= */ true, /* resultIfChanged= */ false),
        null);
    return response;
  }

  /**
   * Completes a future from ZooKeeper's result code. Uses {@code resultIfChanged} if another client
   * has deleted the znode or changed its ACL meanwhile.
   */
  private static <T> void complete(
      CompletableFuture<T> response, int rc, String path, T result, T resultIfChanged) {
    Code code = ZookeeperErrors.code(rc);
    if (code == Code.OK) {
      response.complete(result);
    } else if (code == Code.NONODE || code == Code.BADVERSION) {
      response.complete(resultIfChanged);
    } else {
      response.completeExceptionally(ZookeeperErrors.exception(code, path));
    }
  }

  /** The permissions of one znode. */
  private record ZnodeAcl(String path, List<ACL> acl, Stat stat) {

    boolean isOpen() {
      return acl.stream().anyMatch(ZnodeAcl::allowsChangesByAnyone);
    }

    /** Returns the identities that can change the znode, without world:anyone. */
    Set<Id> writers() {
      return acl.stream()
          .filter(entry -> allowsChanges(entry) && !allowsChangesByAnyone(entry))
          .map(ACL::getId)
          .collect(Collectors.toSet());
    }

    static boolean allowsChangesByAnyone(ACL entry) {
      return allowsChanges(entry) && entry.getId().equals(Ids.ANYONE_ID_UNSAFE);
    }

    static boolean allowsChanges(ACL entry) {
      int change = Perms.WRITE | Perms.CREATE | Perms.DELETE | Perms.ADMIN;
      return (entry.getPerms() & change) != 0;
    }
  }
}
