package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hint carries the version of the change, so that a writer need not read its own write back. */
@Tag("service")
final class NamedVersionsTest {

  @Test
  void watchersReceiveTheVersionOfTheWrite() throws Exception {
    try (TestVoters voters = TestVoters.started("a", "b", "w")) {
      voters.awaitLeader();
      List<Long> own = new CopyOnWriteArrayList<>();
      List<Long> others = new CopyOnWriteArrayList<>();
      long first = TestVoters.commit(voters.voter("a"), "x", 0, "first");
      voters.voter("a").watch(TestVoters.key("x"), own::add);
      voters.voter("b").watch(TestVoters.key("x"), others::add);

      long second = TestVoters.commit(voters.voter("a"), "x", first, "second");

      await("its own at the writer").until(() -> own.contains(second));
      await("another's at the other").until(() -> others.contains(second));
    }
  }
}
