package io.primacy.election.node.console;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ShortLinesTest {

  @Test
  void theRestOfALongLineIsDropped() throws IOException {
    String longest = "x".repeat(ShortLines.MAX_LENGTH);
    String text = "beat\n\n" + longest + "yyy\nrun 1";
    ShortLines lines = new ShortLines(new ByteArrayInputStream(text.getBytes(US_ASCII)));

    assertEquals("beat", lines.next());
    assertEquals("", lines.next());
    assertEquals(longest, lines.next());
    assertEquals("run 1", lines.next());
    assertNull(lines.next());
  }
}
