package io.primacy.election.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;
import org.junit.jupiter.api.Test;

final class FormatsTest {

  private static final List<String> VOTERS = List.of("a", "b", "w");
  private static final int NOT_CONNECTED = 0;

  /* Each of three voters is not connected, or announces a format from 2 to 4. */
  @Test
  void aNewFormatNeedsTheAnnouncementsOfAllVoters() {
    int checked = 0;
    for (int a : new int[] {NOT_CONNECTED, 2, 3, 4}) {
      for (int b : new int[] {NOT_CONNECTED, 2, 3, 4}) {
        for (int w : new int[] {NOT_CONNECTED, 2, 3, 4}) {
          for (int inUse = 2; inUse <= 4; inUse++) {
            int format = Formats.next(inUse, VOTERS, connected(a, b, w));
            for (int newer = inUse + 1; newer <= 4; newer++) {
              assertEquals(a >= newer && b >= newer && w >= newer, format >= newer);
            }
            assertEquals(Math.max(inUse, format), format, "a format in use stays in use");
            checked++;
          }
        }
      }
    }
    assertEquals(192, checked);
  }

  @Test
  void aVoterWithoutAnAnnouncementReadsFormat2() {
    Address announcing = ((ExtendedUUID) voter("a")).addContents(announcement(3));

    Map<String, Integer> announced = Formats.announced(List.of(announcing, voter("b")));

    assertEquals(Map.of("a", 3, "b", 2), announced);
  }

  @Test
  void theEarlierFormatCountsIfTwoProcessesShareAName() {
    Address announcing = ((ExtendedUUID) voter("a")).addContents(announcement(3));

    assertEquals(Map.of("a", 2), Formats.announced(List.of(announcing, voter("a"))));
  }

  private static ExtendedUUID announcement(int newest) {
    return (ExtendedUUID) Formats.announcement(newest);
  }

  private static Address voter(String id) {
    return ExtendedUUID.randomUUID(id).put(RAFT.raft_id_key, Util.stringToBytes(id));
  }

  private static Map<String, Integer> connected(int... formats) {
    Map<String, Integer> connected = new HashMap<>();
    List<String> left = new ArrayList<>(VOTERS);
    for (int format : formats) {
      String voter = left.remove(0);
      if (format != NOT_CONNECTED) {
        connected.put(voter, format);
      }
    }
    return connected;
  }
}
