package com.example.hotcold;

import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Module;
import com.google.inject.util.Modules;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import io.primacy.election.Elections;
import io.primacy.guice.PrimacyBinder;
import io.primacy.guice.PrimacyModule;
import io.primacy.guice.PrimacyService;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node of a hot/cold pair. Its configuration chooses the store and the preferred leader. */
public final class Main {

  private static final Logger LOG = LoggerFactory.getLogger(Main.class);

  private Main() {}

  public static void main(String[] args) {
    if (args.length != 2) {
      System.err.println("Usage: java -jar hot-cold.jar STORE.conf NODE.conf");
      System.exit(2);
    }
    Config config = read(args[1]).withFallback(read(args[0])).resolve();
    // In seconds. By default, a client that goes silent keeps a thread of the HTTP server forever.
    System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "10");
    // By default, Guice defines its classes with sun.misc.Unsafe, about which Java warns.
    System.getProperties().putIfAbsent("guice_custom_class_loading", "CHILD");

    // A witness is in no election. It only helps an embedded store to reach a majority.
    Module work = config.hasPath("primacy.elections") ? ledger(config) : Modules.EMPTY_MODULE;
    Injector injector = Guice.createInjector(new PrimacyModule(config.root().unwrapped()), work);

    try (PrimacyService primacy = injector.getInstance(PrimacyService.class)) {
      primacy.start();
      Elections elections = injector.getInstance(Elections.class);
      LOG.info("{} has started on {}", elections.node(), elections.config().provider().name());
      // On Ctrl-C or SIGTERM, Primacy hands over before the JVM exits. This wait ends only if the
      // node can never lead again, and then its service manager should restart it.
      LOG.error("The elections have failed", elections.failed().toCompletableFuture().join());
    }
    System.exit(1);
  }

  private static Module ledger(Config config) {
    Probe probe = new Probe(URI.create(config.getString("ledger.probe")));
    return Modules.combine(
        new LedgerModule(Path.of(config.getString("ledger.file"))),
        binder -> PrimacyBinder.newBinder(binder).addExtension().toInstance(probe));
  }

  private static Config read(String file) {
    return ConfigFactory.parseFile(
        new File(file), ConfigParseOptions.defaults().setAllowMissing(false));
  }
}
