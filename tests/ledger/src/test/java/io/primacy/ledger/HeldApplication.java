package io.primacy.ledger;

import com.example.payments.PaymentsApplication;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;

/**
 * Runs the example, but holds it until its standard input is closed. It has then created its beans,
 * which is the slow part, but has not started Primacy, the listener or the web server. So the seed
 * decides when a replacement arrives, and not the speed of the machine.
 */
public final class HeldApplication {

  static final String HELD = "Waiting for the test to start this instance";

  private HeldApplication() {}

  public static void main(String[] arguments) {
    SmartInitializingSingleton hold = HeldApplication::hold;
    new SpringApplicationBuilder(PaymentsApplication.class)
        .initializers((GenericApplicationContext context) ->
            context.registerBean(SmartInitializingSingleton.class, () -> hold))
        .run(arguments);
  }

  private static void hold() {
    System.out.println(HELD);
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
