package io.primacy.election.core.move;

import static io.primacy.election.core.move.StoreDescription.addressIn;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoreDescriptionTest {

  @Test
  void aDatabaseIsNamedByItsHostsAndItsName() {
    assertThat(addressIn("jdbc:postgresql://db1:5432,[::1]/payments?sslpassword=secret"))
        .contains("db1:5432,[::1]/payments");
    assertThat(addressIn("jdbc:mariadb:sequential://db-1,db-2/shop")).contains("db-1,db-2/shop");
  }

  @Test
  void anAddressThatCouldContainASecretIsLeftOut() {
    assertThat(addressIn("jdbc:mysql://(host=db1,keyStorePassword=secret)/shop")).isEmpty();
    assertThat(addressIn("https://ann:secret@db1/shop")).isEmpty();
    assertThat(addressIn("https://ann:sec?ret@db1/shop")).isEmpty();
  }
}
