package io.primacy.election.tck.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.testing.JavaCommand;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FreePortsTest {

  @Test
  void theLargerRangeOutsideTheEphemeralPortsIsChosen() {
    assertEquals(new FreePorts.Range(10_000, 32_767), FreePorts.Range.outside("32768\t60999\n"));
    assertEquals(new FreePorts.Range(10_000, 15_999), FreePorts.Range.outside("16000\t65535\n"));
    assertEquals(new FreePorts.Range(40_001, 65_535), FreePorts.Range.outside("11000 40000"));
  }

  @Test
  void theDefaultRangeIsUsedIfTheEphemeralRangeIsTooWideOrUnknown() {
    assertEquals(FreePorts.Range.DEFAULT, FreePorts.Range.outside("1024\t65000\n"));
    assertEquals(FreePorts.Range.DEFAULT, FreePorts.Range.outside(""));
  }

  @Test
  void noPortIsGivenTwice() {
    Set<Integer> all = new HashSet<>();
    List<Integer> rows = FreePorts.inRows(50, 3);
    rows.forEach(first -> all.addAll(List.of(first, first + 1, first + 2)));
    for (int i = 0; i < 50; i++) {
      all.add(FreePorts.one());
    }
    assertEquals(200, all.size());
  }

  @Test
  void anAllocatedPortCannotBeTakenAgain() {
    int port = FreePorts.one();
    assertFalse(FreePorts.tryReserve(port, 1), "given, though nobody listens yet");
    assertFalse(FreePorts.tryReserve(port - 2, 3), "the last of a row");
  }

  /** Starts another process, which tries to reserve the ports of this one. */
  @Test
  void aReservedPortStaysWithItsProcess() throws Exception {
    List<Integer> given = FreePorts.inRows(3, 3);
    Process process =
        JavaCommand.of(Asks.class)
            .arguments(given.stream().map(String::valueOf).toList())
            .toProcessBuilder()
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals("false false false, but another", said.strip());
  }

  /** Prints for each port whether it can reserve it. */
  static final class Asks {

    private Asks() {}

    public static void main(String[] ports) {
      String takes =
          Stream.of(ports)
              .map(port -> String.valueOf(FreePorts.tryReserve(Integer.parseInt(port), 1)))
              .collect(Collectors.joining(" "));
      boolean another = !List.of(ports).contains(String.valueOf(FreePorts.one()));
      System.out.println(takes + (another ? ", but another" : ", and one of these"));
    }
  }

  @Test
  void aPortWithAListenerIsNotFree() throws Exception {
    int port = FreePorts.one();
    assertTrue(FreePorts.isFree(port));
    try (ServerSocket listener = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertFalse(FreePorts.isFree(listener.getLocalPort()));
    }
  }
}
