package io.primacy.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests when two instances count as different applications. */
class ApplicationTest {

  private static final Application PORTAL = in("customer1");

  private static Application in(String schema) {
    return new Application("portal", Set.of(schema));
  }

  private static Application named(String name) {
    return new Application(name, Set.of());
  }

  private static void assertDiffer(boolean expected, Application one, Application other) {
    assertEquals(expected, one.differsFrom(other), one + " and " + other);
    assertEquals(expected, other.differsFrom(one), other + " and " + one);
  }

  @Test
  void instancesWithTheSameNameAndSchemaBelongTogether() {
    assertDiffer(false, PORTAL, in("customer1"));
    assertDiffer(false, named("portal"), named("portal"));
  }

  @Test
  void anotherNameOrSchemaIsAnotherApplication() {
    assertDiffer(true, PORTAL, in("customer2"));
    assertDiffer(true, named("a b"), named("a-b"));
    assertDiffer(true, PORTAL, new Application("shop", PORTAL.schemas()));
  }

  @Test
  void onlyNamesAreComparedIfASchemaIsUnknown() {
    assertDiffer(false, PORTAL, named("portal"));
    assertDiffer(true, PORTAL, named("shop"));
  }

  /** With the usual search path, the schema of the role counts as soon as somebody creates it. */
  @Test
  void applicationsThatCanHaveTheSameSchemaAreNotDifferent() {
    Application before = new Application("portal", Set.of("app", "public"));
    assertDiffer(false, before, in("app"));
    assertDiffer(false, before, new Application("portal", Set.of("app2", "public")));
    assertDiffer(true, before, in("north"));
    assertEquals("\"portal\" (schema \"app\" or \"public\")", before.toString());
  }

  @Test
  void theTextIsOneLineWhateverTheNameContains() {
    assertEquals("\"portal\" (schema \"customer1\")", PORTAL.toString());
    assertEquals("\"a?[31mb c\"", named("a\u001b[31mb c").toString());
  }
}
