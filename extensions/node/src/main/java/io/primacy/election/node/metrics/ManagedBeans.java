package io.primacy.election.node.metrics;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.FencingToken;
import io.primacy.election.SessionView;
import io.primacy.election.service.ElectionStatus;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Exposes the node and its elections as MBeans of this JVM: {@code
 * io.primacy:type=Node,namespace=...,node=...} and {@code type=Election,...,election=...}. Reading
 * them does not call the store.
 */
public final class ManagedBeans implements NodeExtension {

  private static final Logger LOG = System.getLogger(ManagedBeans.class.getName());

  private final MBeanServer server;
  private final List<ObjectName> registered = new ArrayList<>(); // Accessed only by open and close.

  public ManagedBeans() {
    this(ManagementFactory.getPlatformMBeanServer());
  }

  ManagedBeans(MBeanServer server) {
    this.server = server;
  }

  @Override
  public void open(NodeStatus node) {
    register(node, "Node", "", new NodeBean(node));
    for (String election : node.names()) {
      register(node, "Election", ",election=" + election, new ElectionBean(node, election));
    }
  }

  @Override
  public void close() {
    for (ObjectName name : registered) {
      try {
        server.unregisterMBean(name);
      } catch (JMException e) {
        LOG.log(Level.DEBUG, "Cannot unregister the MBean " + name, e);
      }
    }
    registered.clear();
  }

  /*
   * Registers an MBean. Valid names contain no character that JMX requires to be quoted. A failure
   * is only logged, so a second node with the same name in this JVM runs without MBeans.
   */
  private void register(NodeStatus node, String type, String extraProperties, Object bean) {
    var config = node.elections().config();
    try {
      ObjectName name =
          new ObjectName(
              "io.primacy:type="
                  + type
                  + ",namespace="
                  + config.namespace()
                  + ",node="
                  + config.node()
                  + extraProperties);
      server.registerMBean(bean, name);
      registered.add(name);
    } catch (JMException e) {
      LOG.log(
          Level.WARNING,
          "Cannot register the MBean " + type + " " + config.node() + extraProperties,
          e);
    }
  }

  private record NodeBean(NodeStatus status) implements NodeMXBean {

    private SessionView session() {
      return status.session();
    }

    @Override
    public String getNode() {
      return status.elections().node();
    }

    @Override
    public String getNamespace() {
      return status.elections().config().namespace();
    }

    @Override
    public String getProvider() {
      return status.elections().config().provider().name();
    }

    @Override
    public String getSessionState() {
      return session().state().name();
    }

    @Override
    public long getIncarnation() {
      return session().incarnation();
    }

    @Override
    public long getSessionRemainingMillis() {
      return session().remaining().toMillis();
    }

    @Override
    public long getRenewals() {
      return session().renewals().count();
    }

    @Override
    public long getLastRenewalMillis() {
      return session().renewals().last().toMillis();
    }

    @Override
    public long getLeastHeadroomMillis() {
      return session().renewals().leastHeadroom().toMillis();
    }
  }

  private record ElectionBean(NodeStatus node, String name) implements ElectionMXBean {

    private ElectionStatus status() {
      return node.election(name);
    }

    @Override
    public String getElection() {
      return name;
    }

    @Override
    public String getState() {
      return status().state().phase().name();
    }

    @Override
    public String getSince() {
      return status().state().since().toString();
    }

    @Override
    public String getDetail() {
      return status().state().detail();
    }

    @Override
    public boolean isLeading() {
      return status().held().isPresent();
    }

    @Override
    public boolean isActive() {
      return status().isActive();
    }

    @Override
    public String getRecordedLeader() {
      return status().view().flatMap(ElectionView::leader).map(Holder::node).orElse("");
    }

    @Override
    public long getToken() {
      return status().view().flatMap(ElectionView::token).map(FencingToken::value).orElse(0L);
    }
  }

  /** The state of a node, for JMX. Durations are in milliseconds. */
  public interface NodeMXBean {

    /** Returns the node's name. */
    String getNode();

    /** Returns the node's namespace. */
    String getNamespace();

    /** Returns the name of the store. */
    String getProvider();

    /** Returns the state of the node's session. */
    String getSessionState();

    /** Returns the number of the session. */
    long getIncarnation();

    /** Returns how long the session lasts without another renewal. */
    long getSessionRemainingMillis();

    /** Returns the number of renewals since the session was opened. */
    long getRenewals();

    /** Returns the duration of the last renewal. */
    long getLastRenewalMillis();

    /**
     * Returns the session's {@linkplain io.primacy.election.Renewals#leastHeadroom least headroom}.
     */
    long getLeastHeadroomMillis();
  }

  /** The state of one election on a node, for JMX. */
  public interface ElectionMXBean {

    /** Returns the election's name. */
    String getElection();

    /**
     * Returns the lifecycle phase of this node's work, such as {@code STANDBY} or {@code ACTIVE}.
     */
    String getState();

    /** Returns when the phase began. */
    String getSince();

    /** Returns the reason for the phase. */
    String getDetail();

    /** Returns whether this node leads now. */
    boolean isLeading();

    /** Returns whether this node leads and its components have started. */
    boolean isActive();

    /** Returns the leader in the election's record, or an empty string if there is none. */
    String getRecordedLeader();

    /** Returns the highest fencing token in the record, or 0 before the first leadership. */
    long getToken();
  }
}
