package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.internal.text.LogWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ExtensionsTest {

  @Test
  void noCallbackOverlapsOrFollowsTheClose() throws Exception {
    List<String> log = new CopyOnWriteArrayList<>();
    NodeExtension extension =
        new NodeExtension() {
          @Override
          public void close() {
            log.add("closed");
          }
        };
    Extensions extensions = new Extensions(List.of(extension), new LogWriter());
    Thread closing = new Thread(extensions::close);

    extensions.report(each -> {
      closing.start();
      await("close() waits or returns").until(() -> closing.getState() != Thread.State.RUNNABLE);
      log.add("in flight");
    });
    closing.join();
    extensions.report(each -> log.add("late"));

    assertThat(log).containsExactly("in flight", "closed");
  }
}
