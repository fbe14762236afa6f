package com.example.hotcold;

import com.google.inject.AbstractModule;
import io.primacy.guice.PrimacyBinder;
import java.nio.file.Path;

/** Binds what runs on the leader. */
final class LedgerModule extends AbstractModule {

  static final String ELECTION = "ledger";

  private final Path file;

  LedgerModule(Path file) {
    this.file = file;
  }

  @Override
  protected void configure() {
    bind(Ledger.class).toInstance(new Ledger(file));
    // Further components would start after this one, and stop before it.
    PrimacyBinder.newBinder(binder()).addComponent(ELECTION).to(Bookkeeper.class);
  }
}
