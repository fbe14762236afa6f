package io.primacy.election.node.console;

import static java.util.Objects.requireNonNull;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.internal.text.Release;
import io.primacy.election.internal.text.Secrets;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends the log to standard error, because standard output belongs to the command. System
 * properties set the levels, see docs/reference/settings.md.
 *
 * <p>Logback finds this class as a service. The configuration is in code, because parsing a file
 * would delay every command.
 */
public final class LogConfigurator extends ContextAwareBase implements Configurator {

  private static final String CONFIG_FILE_PROPERTY = "logback.configurationFile";

  /* Messages may quote untrusted input, so characters that control a terminal are replaced. */
  private static final String PATTERN =
      "%d{HH:mm:ss.SSS} %-5level %logger{24} "
          + "%replace(%msg%n%ex{short}){'[\\p{Cc}\\p{Cf}&&[^\\n\\t]]', '?'}%nopex";

  private final List<String> invalidLevelWarnings = new ArrayList<>();

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (System.getProperty(CONFIG_FILE_PROPERTY) != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    setLevel(context, "io.primacy", "primacy.log", "WARN");
    // The health log is off, because the node prints the same changes as events.
    context.getLogger("io.primacy.election.service.HealthLog").setLevel(Level.OFF);
    // One line for each transition of an election's work: docs/develop/components.md.
    setLevel(context, "primacy.transitions", "primacy.log.transitions", "INFO");
    // One line for each change of an election through a voter of JGroups-raft:
    // docs/operate/security.md.
    setLevel(context, "primacy.audit", "primacy.log.audit", "INFO");
    // One line for each significant change of an adaptive lease.
    setLevel(context, "primacy.lease", "primacy.log.lease", "INFO");
    // One line when a node starts.
    setLevel(context, Release.LOGGER, "primacy.log.release", "INFO");
    // Configuration warnings. Even commands print these, although they otherwise print only errors.
    setLevel(context, "primacy.config", "primacy.log.config", "WARN");
    // Libraries are noisy while a store is unreachable, and the node reports that itself.
    setLevel(context, Logger.ROOT_LOGGER_NAME, "primacy.log.libraries", "OFF");
    ConsoleAppender<ILoggingEvent> stderr = new ConsoleAppender<>();
    stderr.setContext(context);
    stderr.setName("stderr");
    stderr.setTarget("System.err");
    LineEncoder encoder = new LineEncoder();
    encoder.setContext(context);
    encoder.start();
    stderr.setEncoder(encoder);
    stderr.start();
    stderr.setOutputStream(new LogStream(System.err));
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(stderr);
    invalidLevelWarnings.forEach(each -> context.getLogger("primacy.config").warn(each));
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * Turns off the node's logs, except for levels that the user has set. Call this before logging.
   */
  public static void silence() {
    for (String log : List.of("", ".transitions", ".audit", ".lease")) {
      System.getProperties().putIfAbsent("primacy.log" + log, "OFF");
    }
  }

  private void setLevel(
      LoggerContext context, String logger, String property, String defaultLevel) {
    String configured = System.getProperty(property, defaultLevel);
    Level level = Level.toLevel(configured, null);
    if (level == null) {
      invalidLevelWarnings.add(
          "-D%s=%s: write ERROR, WARN, INFO, DEBUG, TRACE or OFF. Until then, it is %s."
              .formatted(property, Excerpt.of(configured), defaultLevel));
    }
    context.getLogger(logger).setLevel(level == null ? Level.toLevel(defaultLevel) : level);
  }

  /**
   * An SLF4J provider that starts Logback without its search for a configuration file, which would
   * slow down every command.
   */
  public static final class Provider extends LogbackServiceProvider {

    /** Makes SLF4J use this class. Has an effect only before the first use of a logger. */
    public static void select() {
      System.setProperty("slf4j.provider", Provider.class.getName());
      System.setProperty("slf4j.internal.verbosity", "WARN"); // Otherwise, SLF4J prints the choice.
      JdkLogBridge.register();
    }

    @Override
    public void initialize() {
      if (System.getProperty(CONFIG_FILE_PROPERTY) != null) {
        super.initialize();
        return;
      }
      LoggerContext context = (LoggerContext) getLoggerFactory();
      context.setName("default");
      context.setMDCAdapter(getMDCAdapter());
      new LogConfigurator().configure(context);
      context.start();
    }
  }

  /**
   * Writes each message before the caller continues, because the process may be about to exit. The
   * wait is short, because elections must continue even if nobody reads the output.
   */
  static final class LogStream extends OutputStream {

    private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(100);

    private final PrintStream target;
    private final OutputQueue<byte[]> messages;

    LogStream(PrintStream target) {
      this.target = target;
      // The queue's thread starts eagerly, because a node's first message may come at a time when
      // the process cannot create threads.
      this.messages = new OutputQueue<>("log", this::print, LogStream::droppedNotice);
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] text, int from, int length) {
      messages.add(Arrays.copyOfRange(text, from, from + length));
      messages.flush(FLUSH_TIMEOUT);
    }

    private void print(byte[] message) {
      target.write(message, 0, message.length);
      target.flush();
    }

    private static byte[] droppedNotice(int count) {
      String line =
          Plural.of(count, "log message is", "log messages are")
              + " missing, because nobody read the output\n";
      return line.getBytes(StandardCharsets.US_ASCII);
    }
  }

  /** Parses the pattern lazily, because most commands log nothing. */
  private static final class LineEncoder extends EncoderBase<ILoggingEvent> {

    private @Nullable PatternLayoutEncoder delegate; // Guarded by this.

    @Override
    public synchronized byte[] encode(ILoggingEvent event) {
      if (delegate == null) {
        delegate = new PatternLayoutEncoder();
        delegate.setContext(getContext());
        delegate.setPattern(PATTERN);
        delegate.start();
      }
      return Secrets.redact(requireNonNull(delegate).getLayout().doLayout(event))
          .getBytes(Charset.defaultCharset());
    }

    @Override
    public byte @Nullable [] headerBytes() {
      return null;
    }

    @Override
    public byte @Nullable [] footerBytes() {
      return null;
    }
  }
}
