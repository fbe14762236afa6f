package io.primacy.election.atomix;

import io.primacy.testing.KitSample;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

class KitSampleTest {

  @TestFactory
  List<DynamicTest> theBasicRulesHold() {
    return KitSample.run(KitWithoutFaults.class);
  }
}
