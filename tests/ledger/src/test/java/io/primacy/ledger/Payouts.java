package io.primacy.ledger;

import static io.primacy.testing.Await.await;

import io.primacy.spring.LeaderOnly;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.SmartLifecycle;

/** What the listeners of {@link RecipeTests} have in common. They book through another bean. */
abstract class Payouts {

  @Autowired private Gate gate;
  @Autowired private Books books;

  /** The container of this listener. */
  abstract SmartLifecycle container();

  void handle(String message) {
    gate.pass(message);
    books.book(message);
  }

  void startAndLoad() {
    container().start();
    gate.load.run();
  }

  /** As in the manual's recipe. */
  void stopAndWait() throws Exception {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    container().stop(() -> stopped.complete(null));
    stopped.get();
  }

  static class Books {

    private final List<String> booked = new CopyOnWriteArrayList<>();

    @LeaderOnly
    void book(String message) {
      booked.add(message);
    }

    List<String> booked() {
      return booked;
    }
  }

  /**
   * Holds a listener in the middle of one message. Like a blocked socket, it ignores interrupts.
   */
  static final class Gate {

    volatile Runnable load = () -> {}; // What Granted does after it has started the container.
    volatile Thread consumer;

    private final String held;
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private volatile boolean reached;

    Gate(String held) {
      this.held = held;
    }

    void pass(String message) {
      consumer = Thread.currentThread();
      if (message.equals(held)) {
        reached = true;
        opened.join();
      }
    }

    void awaitListener() {
      await("a listener receives " + held).until(() -> reached);
    }

    void open() {
      opened.complete(null);
    }
  }
}
