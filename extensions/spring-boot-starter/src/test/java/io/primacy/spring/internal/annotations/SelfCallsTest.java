package io.primacy.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.EndReason;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.PrimacyAutoConfiguration;
import jakarta.annotation.PostConstruct;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.OverridingClassLoader;
import org.springframework.core.convert.converter.Converter;

/** Calls on {@code this} bypass the proxy. In each bean that is refused, the caller is "open". */
final class SelfCallsTest {

  static class Bank {
    Bank other;
    long total;

    @LeaderOnly
    public void pay(long cents) {}
  }

  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class Direct extends Bank {
    void open() {
      pay(1);
    }
  }

  static class ThroughPrivateMethods extends Bank {
    protected void open() {
      first(3);
    }

    private void first(int depth) {
      if (depth > 0) {
        first(depth - 1);
      }
      second(2.0, this);
    }

    private static void second(double factor, Bank bank) {
      bank.pay((long) factor);
    }
  }

  static class InLambda extends Bank {
    void open(List<Long> all, long fee) {
      all.forEach(cents -> all.forEach(more -> pay(cents + more + fee)));
    }
  }

  static class ByReference extends Bank {
    void open(List<Long> all) {
      all.forEach(this::pay);
    }
  }

  static class InAnonymousClass extends Bank {
    Runnable open() {
      return new Runnable() {
        @Override
        public void run() {
          pay(1);
        }
      };
    }
  }

  static class WithComplexArguments extends Bank {
    void open(long[] cents, int kind, String text, Object any) {
      var self = (Bank) this;
      try {
        total++;
      } catch (RuntimeException e) {
        synchronized (this) {
          self = other;
        }
      }
      this.pay(
          (cents[kind]++ << kind)
              + (other.total += -cents.length)
              + (kind > 1 && any != null && total < 2.5 ? new int[2][3].length : new long[] {1}[0])
              + (any instanceof String known ? (known + kind).length() : self.total)
              + switch (text) {
                case "a" -> 1L;
                case "b" -> new StringBuilder(text).length();
                default -> throw new IllegalArgumentException(text);
              });
    }
  }

  static class InCatch extends Bank {
    void open() {
      try {
        total++;
      } catch (RuntimeException e) {
        Bank self = this;
        self.pay(1);
      }
    }
  }

  static class OfSuperclass extends Bank {
    void open() {
      super.pay(1);
    }
  }

  abstract static class Template<T> {
    public void open(T item) {
      handle(item);
    }

    abstract void handle(T item);
  }

  public static class Generic extends Template<String> {
    @Override
    @LeaderOnly
    void handle(String item) {}
  }

  static class ThroughOverriddenMethod extends Direct {
    @Override
    void open() {
      super.open();
    }
  }

  interface WithDefault {
    void pay(long cents);

    default void open() {
      pay(1);
    }
  }

  static class InInterface extends Bank implements WithDefault {}

  @LeaderOnly
  static class AtCreation {
    @PostConstruct
    void open() {
      load();
    }

    void load() {}
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Direct.class,
        ThroughPrivateMethods.class,
        InLambda.class,
        ByReference.class,
        InAnonymousClass.class,
        WithComplexArguments.class,
        InCatch.class,
        OfSuperclass.class,
        Generic.class,
        ThroughOverriddenMethod.class,
        InInterface.class,
        AtCreation.class
      })
  void aCallThatWouldRunOnAStandbyIsFound(Class<?> bean) {
    assertThat(refusalOf(bean)).get().asString().containsPattern(" when .*[.]open[(]");
  }

  static class OtherReceivers extends Bank {
    private final Consumer<Long> onlyForTheLeader = this::pay;

    void open(Bank bank, List<Long> all) {
      other.pay(total);
      bank.pay(hashCode());
      proxy().pay(1);
      all.forEach(other::pay);
      all.forEach(cents -> bank.pay(cents + total));
      ObjLongConsumer<Bank> unbound = Bank::pay;
      unbound.accept(bank, 1);
      (other == null ? this : other).pay(1);
      (other != null ? other : this).pay(1);
      through(other);
      Bank variable = this;
      total += variable.total;
      variable = other;
      variable.pay(1);
    }

    private Bank proxy() {
      return other;
    }

    private void through(Bank bank) {
      bank.pay(total);
    }

    @LeaderOnly
    void guarded() {
      onlyForTheLeader.accept(1L);
    }
  }

  static class OnlyOnTheLeader extends Bank
      implements Component, ApplicationListener<PayloadApplicationEvent<LeadershipEvent.Granted>> {
    @LeaderOnly
    void job(List<Long> all) {
      helper();
      all.forEach(cents -> pay(cents + 1));
    }

    private void helper() {
      pay(1);
    }

    @EventListener
    void revoked(LeadershipEvent.Revoked event) {
      helper();
    }

    @EventListener(LeadershipEvent.Granted.class)
    void granted() {
      pay(1);
    }

    @Override
    public void onApplicationEvent(PayloadApplicationEvent<LeadershipEvent.Granted> event) {
      pay(1);
    }

    @Override
    public String name() {
      return "bank";
    }

    @Override
    public void start(Activation activation) {
      pay(1);
    }

    @Override
    public void stop(Activation activation, EndReason reason) {}
  }

  /* Has bridge methods, and inherits andThen. */
  public static class Functional extends Bank implements Consumer<String> {
    @Override
    @LeaderOnly
    public void accept(String item) {}
  }

  static class Converting implements Converter<String, Long> {
    @Override
    @LeaderOnly
    public Long convert(String text) {
      return 1L;
    }
  }

  static class GuardedOverride extends Direct {
    @Override
    @LeaderOnly
    void open() {
      super.open();
    }
  }

  static class Overloaded extends Bank {
    void pay(String text) {}

    void open() {
      pay("a");
    }
  }

  @LeaderOnly
  static class WithGetter {
    public String getName() {
      return "bank";
    }

    @Override
    public String toString() {
      return getName();
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        OtherReceivers.class,
        OnlyOnTheLeader.class,
        Functional.class,
        Converting.class,
        GuardedOverride.class,
        Overloaded.class,
        WithGetter.class
      })
  void anOrdinaryBeanIsAccepted(Class<?> bean) {
    assertThat(refusalOf(bean)).isEmpty();
  }

  @Test
  void aClassThatCannotBeReadIsAccepted() throws Exception {
    for (InputStream file : new InputStream[] {null, InputStream.nullInputStream()}) {
      ClassLoader loader =
          new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
              return name.startsWith(SelfCallsTest.class.getName());
            }

            @Override
            public InputStream getResourceAsStream(String name) {
              return file;
            }
          };
      assertThat(refusalOf(loader.loadClass(Direct.class.getName()))).isEmpty();
    }
  }

  @Test
  void theApplicationDoesNotStart() {
    try (SimulatedStore store = SimulatedStore.in(Environment.system())) {
      assertThat(Instance.refusal(() -> Instance.start(store, "n1", Direct.class).close()))
          .contains("Bank.pay(long) when", "Direct.open() calls it", "another bean");
    }
  }

  private static Optional<String> refusalOf(Class<?> bean) {
    var leaderOnly = LeaderOnlyScanner.methodsOf(bean, new DefaultListableBeanFactory()).keySet();
    assertThat(leaderOnly).isNotEmpty();
    return SelfCalls.refusal(
        bean, leaderOnly, method -> method.isAnnotationPresent(PostConstruct.class));
  }
}
