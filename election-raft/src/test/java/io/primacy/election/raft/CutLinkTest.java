package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.raft.util.Utils;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.MessageBatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The link between the sites a and b fails, and the witnesses still reach both. They are the
 * youngest members, and their addresses sort last, so the library would never let them coordinate.
 */
@Tag("service")
final class CutLinkTest {

  @AutoClose private TestVoters voters;
  private volatile boolean cut;
  private int writes;

  @Test
  void threeVotersSettleUnderTheWitness() throws IOException {
    startAndCut("a", "b", "w");

    heal();
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(strings = {"a1 a2 b1 b2 w", "a1 b1 a2 b2 w"})
  void fiveVotersSettleToo(String ids) throws IOException {
    startAndCut(ids.split(" ", -1));

    heal();
  }

  /* Here a keeps a majority, so it may also stay the coordinator and leave b out. */
  @Tag("soak")
  @Test
  void fiveVotersInFiveSitesKeepOneViewAndTerm() throws IOException {
    startAll("a", "b", "w1", "w2", "w3");
    cut = true;

    Set<List<?>> seen = new HashSet<>();
    await("no new view or term")
        .during(Duration.ofSeconds(15))
        .until(() ->
            !seen.add(
                voters.ids().stream()
                    .map(id -> view(id) + " " + voters.raft(id).currentTerm())
                    .toList()));
    assertThat(List.of("a", "b")).anyMatch(this::canWrite);
    heal();
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nobodyWritesWithoutTheWitnessUntilItReturnsOrIsReplaced(boolean replaced)
      throws IOException {
    startAndCut("a", "b", "w");

    voters.isolate("w"); // It dies without a farewell.
    voters.stop("w");
    assertThat(List.of("a", "b")).noneMatch(this::canWrite);
    if (replaced) {
      TestVoters.delete(voters.directory("w"));
    }
    start("w");

    awaitSettled();
    heal();
  }

  @Tag("soak")
  @Test
  void theOthersWriteWhileAVoterAtOneEndIsReplaced() throws IOException {
    startAndCut("a", "b", "w");

    voters.stop("b");
    TestVoters.delete(voters.directory("b"));
    start("b");

    awaitSettled();
    heal();
  }

  private void startAndCut(String... ids) throws IOException {
    startAll(ids);
    cut = true;
    awaitSettled();
  }

  private void startAll(String... ids) throws IOException {
    voters = TestVoters.of(ids).with("failure-timeout", "1s");
    voters.ids().forEach(this::start);
    TestVoters.commit(voters.voter(voters.awaitLeader()), "before", 0, "the cut");
    await("a witness is the youngest").until(() -> isLastOrRestarts(ids[ids.length - 1]));
  }

  /* On a busy machine, voters can exclude each other while they start, and return in any order. */
  private boolean isLastOrRestarts(String id) {
    voters.awaitLeader();
    if (view(id).getMembers().indexOf(voters.channel(id).getAddress()) == voters.ids().size() - 1) {
      return true;
    }
    voters.stop(id);
    start(id);
    return false;
  }

  private void start(String id) {
    voters.startWith(
        id,
        protocols -> {
          List<Protocol> all = new ArrayList<>(protocols);
          all.add(1, new Link(id.charAt(0)));
          return all;
        });
    await(id + " has a view").until(() -> view(id) != null);
  }

  /* Such a view lasts, because only its coordinator excludes voters, and it reaches all. */
  private void awaitSettled() {
    await("one view of all, which a witness coordinates")
        .until(
            () -> voters.ids().stream().map(this::view).distinct().toList(),
            views ->
                views.size() == 1
                    && views.get(0) != null
                    && views.get(0).size() == voters.ids().size()
                    && Utils.extractRaftId(views.get(0).getCoord()).startsWith("w"));
    await("a write in a or b")
        .until(
            () -> voters.ids().stream().filter(id -> !id.startsWith("w")).anyMatch(this::canWrite));
  }

  private void heal() {
    cut = false;
    for (String id : voters.ids()) {
      await(id + " writes").until(() -> canWrite(id));
      assertThat(TestVoters.readAtLast(voters.voter(id), "before").value())
          .isEqualTo(TestVoters.bytes("the cut"));
    }
  }

  private boolean canWrite(String id) {
    writes++;
    return TestVoters.write(voters.voter(id), "x" + writes, 0, id)
        instanceof WriteOutcome.Committed;
  }

  private View view(String id) {
    JChannel channel = voters.channel(id);
    return channel == null ? null : channel.getView();
  }

  /** Drops what comes across the cut, and makes the addresses sort by site. */
  private final class Link extends Protocol {

    private final char site;

    Link(char site) {
      this.site = site;
    }

    @Override
    public void init() {
      stack
          .getChannel()
          .addAddressGenerator(
              () -> new ExtendedUUID(site, ThreadLocalRandom.current().nextLong()));
    }

    @Override
    public Object up(Message message) {
      return isLost(message.getSrc()) ? null : up_prot.up(message);
    }

    @Override
    public void up(MessageBatch batch) {
      if (!isLost(batch.sender())) {
        up_prot.up(batch);
      }
    }

    private boolean isLost(Address sender) {
      char from = Utils.extractRaftId(sender).charAt(0);
      return cut && from != site && from != 'w' && site != 'w';
    }
  }
}
