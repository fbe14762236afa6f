package io.primacy.election.node.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;

class TableTest {

  @Test
  void aLongSentenceIsWrapped() {
    String first =
        "n1 leads ledger because nobody did and it was next in line, 5 s ago, and nobody";
    String second = "overrules a leader that renews its session in time, whatever its rank is.";
    assertEquals(first + "\n  " + second, Table.wrapped(first + " " + second, 2));
  }

  @Test
  void textThatFitsIsUnchanged() {
    assertEquals("x".repeat(80), Table.wrapped("x".repeat(80), 2));
    assertEquals("x".repeat(80) + "\n  x", Table.wrapped("x".repeat(81), 2));
  }

  @Test
  void aCompactTableSplitsNoNameAndHasNoEmptyColumn() {
    String pod = "1@payments-backend-7d9f8b6c5d-x2x4z/ip-10-0-1-23.eu-central-1";
    Table table =
        new Table("candidate", "attributes", "session", "process")
            .compact()
            .row("payments-backend-1", "", "alive", pod)
            .row("payments-backend-2", "", "closed", "");
    assertEquals(
        """
        candidate           session
        payments-backend-1  alive
          process: %s
        payments-backend-2  closed
        """
            .formatted(pod),
        table.render(Ansi.OFF, 0));
  }
}
