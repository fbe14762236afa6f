package io.primacy.lab.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which changes to a released record the inventory accepts. */
class DeclarationsTest {

  public record Released(long start, long end) {}

  public record WithMethod(long start, long end) {
    public long length() {
      return end - start;
    }
  }

  public record Reordered(long end, long start) {}

  public record WithComponent(long start, long end, String node) {
    public WithComponent(long start, long end) {
      this(start, end, "");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {WithComponent.class, Reordered.class})
  void otherComponentsAreALossAlthoughAllCallsStillCompile(Class<?> changed) throws Exception {
    assertThat(losses(changed))
        .singleElement()
        .asString()
        .contains("components (long start,long end)");
  }

  @Test
  void aNewMethodIsNotALoss() throws Exception {
    assertThat(losses(WithMethod.class)).isEmpty();
  }

  private static List<String> losses(Class<?> changed) throws Exception {
    return new InventoryFile(entries(Released.class)).losses(entries(changed), Inventory.API);
  }

  private static Set<Entry> entries(Class<?> type) throws Exception {
    return Declarations.of(type).stream()
        .map(line -> new Entry("Run", line))
        .collect(Collectors.toSet());
  }
}
