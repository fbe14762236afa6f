package io.primacy.ledger;

import static io.primacy.testing.Await.await;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;

/** A JMS client that sends each message to the leader, with one id, until it is acknowledged. */
final class ResendingWorkload implements Workload, AutoCloseable {

  private static final String DUPLICATE_ID = "_AMQ_DUPL_ID";

  private final BrokerPair pair;
  private final Duration callTimeout;
  private final Map<String, String> acknowledgedBy = new ConcurrentHashMap<>(); // Id to address.
  private final String repeated = UUID.randomUUID().toString();
  private volatile String last;
  private ActiveMQConnectionFactory factory;
  private JMSContext context;
  private String address;

  ResendingWorkload(BrokerPair pair, Duration callTimeout) {
    this.pair = pair;
    this.callTimeout = callTimeout;
  }

  @Override
  public void submit(Random random) {
    String id = UUID.randomUUID().toString();
    await("a broker acknowledges " + id)
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(200))
        .until(() -> tryToSend(id));
    acknowledgedBy.put(id, address);
    last = id;
  }

  private boolean tryToSend(String id) {
    try {
      if (context == null) {
        address = pair.leaderAddress().orElseThrow(() -> new JMSRuntimeException("No leader"));
        factory = new ActiveMQConnectionFactory(address + "?callTimeout=" + callTimeout.toMillis());
        context = factory.createContext();
        // Faults rarely lose only an acknowledgement, so give each broker a certain duplicate. A
        // recent message would not do: sending it again could hide its loss.
        send(repeated);
        acknowledgedBy.put(repeated, address);
      }
      send(id);
      return true;
    } catch (JMSRuntimeException e) {
      if (context != null) {
        Timeline.note("Sending to " + address + " failed: " + e);
      }
      close();
      return false;
    }
  }

  private void send(String id) {
    context
        .createProducer()
        .setProperty(DUPLICATE_ID, id)
        .send(context.createQueue(BrokerHost.QUEUE), id);
  }

  @Override
  public void awaitProgress() {
    int before = acknowledgedBy.size();
    Timeline.waitFor("the leader acknowledges messages")
        .until(() ->
            acknowledgedBy.size() > before + 3
                && pair.leaderAddress().equals(Optional.of(acknowledgedBy.get(last))));
  }

  @Override
  public void awaitDone() {} // An acknowledgement already claims that.

  @Override
  public void judge(Verdict verdict) {
    Set<String> acknowledged = Set.copyOf(acknowledgedBy.keySet());
    List<String> stored =
        Timeline.waitFor("the leader lists its queue")
            .ignoreExceptions()
            .until(this::browse, any -> true);
    Timeline.note(
        acknowledged.size() + " acknowledged to this client, " + stored.size() + " stored");
    verdict.forbid(
        "lost messages", acknowledged.stream().filter(id -> !stored.contains(id)).toList());
    verdict.forbid(
        "doubled messages",
        acknowledged.stream().filter(id -> Collections.frequency(stored, id) > 1).toList());
  }

  private List<String> browse() throws JMSException {
    try (var leader = new ActiveMQConnectionFactory(pair.leaderAddress().orElseThrow());
        JMSContext reader = leader.createContext()) {
      List<String> ids = new ArrayList<>();
      Enumeration<?> queue =
          reader.createBrowser(reader.createQueue(BrokerHost.QUEUE)).getEnumeration();
      for (Object message : Collections.list(queue)) {
        ids.add(((Message) message).getBody(String.class));
      }
      return ids;
    }
  }

  @Override
  public void close() {
    context = null;
    if (factory != null) {
      factory.close(); // Also closes its connection.
      factory = null;
    }
  }
}
