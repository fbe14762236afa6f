package io.primacy.election.node.operate;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.Timing;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import io.primacy.election.node.run.LeaseStatistics;
import io.primacy.election.node.run.StoreProbe;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;

  /** The result of one check. If it is bad, {@code found} also says what to do. */
  record Finding(Verdict verdict, String what, String found) {

    static Finding good(String what, String found) {
      return new Finding(Verdict.GOOD, what, found);
    }

    static Finding note(String what, String found) {
      return new Finding(Verdict.NOTE, what, found);
    }

    static Finding bad(String what, String found) {
      return new Finding(Verdict.BAD, what, found);
    }

    String line(Ansi ansi) {
      String word = String.format(Locale.ROOT, "%-5s", verdict.name().toLowerCase(Locale.ROOT));
      String line = Table.wrapped(word + what + ": " + found, word.length());
      return ansi.string("@|" + verdict.colour + " " + word + "|@")
          + line.substring(word.length())
          + System.lineSeparator();
    }
  }
