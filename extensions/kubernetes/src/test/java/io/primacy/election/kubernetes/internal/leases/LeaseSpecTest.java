package io.primacy.election.kubernetes.internal.leases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What {@code kubectl} shows of a record. */
final class LeaseSpecTest {

  private static final List<String> FIELDS =
      List.of("holderIdentity", "acquireTime", "renewTime", "leaseDurationSeconds");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          elections | election epoch=7;holder node=n2 incarnation=3;transition token=5 at=1;transition token=7 at=1500 | n2 1970-01-01T00:00:01.500000Z null null
          elections | election epoch=7;holder node=n2 incarnation=3;transition token=5 at=1 | n2 null null null
          elections | election epoch=7;holder node=n2 incarnation=3;transition token=7 at=999999999999999999 | n2 null null null
          elections | election epoch=7;candidate node=n2 incarnation=3;transition token=7 at=1 | null null null null
          elections | election epoch=7;holder node=%zz incarnation=3 | null null null null
          elections | election epoch=7;holder node=%1b incarnation=3 | null null null null
          jobs      | election epoch=7;holder node=n2 incarnation=3 | null null null null
          sessions  | session incarnation=3 run=a lease=1500ms state=open at=2000 process=1@pod/w process-run=a | 1@pod/w null 1970-01-01T00:00:02.000000Z 2
          sessions  | session incarnation=3 run=b lease=0ms state=open process=1@former process-run=a | n1 null null null
          sessions  | session incarnation=3 run=a lease=1500ms state=closed at=2000 | null null null null
          """)
  void onlyTruthfulFieldsAreSetAndAllOthersAreRemoved(String kind, String lines, String expected) {
    byte[] record = ("primacy/1\n" + lines.replace(';', '\n') + "\n").getBytes(UTF_8);

    JsonNode spec = LeaseSpec.of("default/" + kind + "/n1", record);

    assertEquals(
        Stream.of(expected.split(" ")).toList(),
        FIELDS.stream().map(field -> spec.path(field).asString("null")).toList());
  }
}
