package io.primacy.election.spi;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One typed value a provider can be configured with.
 *
 * <p>Immutable; made by the factories here and refined by {@link #withDefault}, {@link #secret} and
 * {@link #checked}. A setting without a default is required unless it is {@link #optional}.
 *
 * @param <T> the type of the value
 */
public final class Setting<T> {

  private final String name;
  private final String meaning;
  private final String form;
  private final Parser<T> parser;
  private final @Nullable T defaultValue;
  private final boolean required;
  private final boolean secret;
  private final Kind kind;

  private enum Kind {
    /** One value. Surrounding whitespace is removed. */
    VALUE,
    /** A string. Surrounding whitespace is removed unless it is secret. */
    TEXT,
    /** A string that keeps every character. */
    VERBATIM,
    /** A program and its arguments, which keep every character. */
    COMMAND,
    /** All keys below the name. */
    PASS_THROUGH
  }

  /**
   * Parses a configured value.
   *
   * @param textParser parses a single string
   * @param listParser parses the elements of a list
   */
  private record Parser<T>(Function<String, T> textParser, Function<List<String>, T> listParser) {

    /** Returns a parser that treats a list like a comma-separated string. */
    static <T> Parser<T> joining(Function<String, T> parser) {
      return new Parser<>(parser, values -> parser.apply(String.join(",", values).strip()));
    }

    Parser<T> checked(Consumer<T> check) {
      return new Parser<>(
          text -> checked(textParser.apply(text), check),
          list -> checked(listParser.apply(list), check));
    }

    private static <T> T checked(T value, Consumer<T> check) {
      check.accept(value);
      return value;
    }
  }

  private Setting(
      String name,
      String meaning,
      String form,
      Parser<T> parser,
      @Nullable T defaultValue,
      boolean required,
      boolean secret,
      Kind kind) {
    this.name = requireNonNull(name, "name");
    this.meaning = requireNonNull(meaning, "meaning");
    this.form = form;
    this.parser = parser;
    this.defaultValue = defaultValue;
    this.required = required;
    this.secret = secret;
    this.kind = kind;
  }

  /** Declares a string that is not blank. */
  public static Setting<String> text(String name, String meaning) {
    Parser<String> parser = Parser.joining(SettingForms::text);
    return new Setting<>(
        name,
        meaning,
        "write a text that is not empty",
        parser,
        null,
        /* required= */ true,
        /* secret= */ false,
        Kind.TEXT);
  }

  /**
   * Declares a duration, written as a number and a unit: {@code 500ms}, {@code 2m}, {@code 30
   * seconds}.
   */
  public static Setting<Duration> duration(String name, String meaning) {
    return of(name, meaning, SettingForms.DURATION_HINT, SettingForms::duration);
  }

  /** Declares a whole number. */
  public static Setting<Integer> integer(String name, String meaning) {
    return of(name, meaning, "write a whole number", SettingForms::integer);
  }

  /** Declares a flag, written as {@code true} or {@code false}. */
  public static Setting<Boolean> flag(String name, String meaning) {
    return of(name, meaning, "write true or false", SettingForms::flag);
  }

  /** Declares a comma-separated list of strings. */
  public static Setting<List<String>> list(String name, String meaning) {
    return of(name, meaning, "write values separated by commas", SettingForms::list);
  }

  /**
   * Declares a program and its arguments. The values of a list are used as they are, including
   * empty ones and those with commas. A single string is split at its commas.
   */
  public static Setting<List<String>> command(String name, String meaning) {
    Parser<List<String>> parser = new Parser<>(SettingForms::list, SettingForms::command);
    return new Setting<>(
        name,
        meaning,
        SettingForms.COMMAND_HINT,
        parser,
        null,
        /* required= */ true,
        /* secret= */ false,
        Kind.COMMAND);
  }

  /**
   * Declares a value of a custom type.
   *
   * @param form the expected format, worded as the end of an error message: {@code "write
   *     host:port,host:port"}
   * @param parser parses the value, or throws {@link IllegalArgumentException}. If the exception
   *     has a message, it replaces {@code form}, and should not end with a full stop
   */
  public static <T> Setting<T> of(
      String name, String meaning, String form, Function<String, T> parser) {
    return new Setting<>(
        name,
        meaning,
        form,
        Parser.joining(parser),
        null,
        /* required= */ true,
        /* secret= */ false,
        Kind.VALUE);
  }

  /**
   * Declares that all keys under {@code name.} are passed to the store's own library. They keep
   * their case, and those that name a password keep the spaces around their value. Read them with
   * {@link Settings#below}.
   */
  public static Setting<String> passThrough(String name, String meaning) {
    return new Setting<>(
        name,
        meaning,
        "write a text",
        Parser.joining(SettingForms::text),
        null,
        /* required= */ false,
        /* secret= */ false,
        Kind.PASS_THROUGH);
  }

  /** Returns a copy of this setting with a default value. */
  public Setting<T> withDefault(T value) {
    return new Setting<>(name, meaning, form, parser, value, /* required= */ false, secret, kind);
  }

  /** Returns a copy of this setting that may be left out. */
  public Setting<T> optional() {
    return new Setting<>(name, meaning, form, parser, null, /* required= */ false, secret, kind);
  }

  /**
   * Returns a copy of this setting, marked as secret. Neither its value nor its parser's exceptions
   * are ever printed.
   */
  public Setting<T> secret() {
    return new Setting<>(
        name, meaning, form, parser, defaultValue, required, /* secret= */ true, kind);
  }

  /**
   * Returns a copy of this setting that keeps every character of its text. That includes
   * surrounding spaces, and all digits of an unquoted number in a file, such as the user name
   * {@code 0815}. Secret texts and commands are always read like this. A setting named {@code user}
   * keeps its digits, but not its spaces.
   *
   * <p>Do not use this for a value that identifies a node, an election or the records of a store.
   * Primacy refuses an invisible character or an unresolved <code>${...}</code> in other values,
   * but not in these.
   */
  public Setting<T> verbatim() {
    return new Setting<>(
        name, meaning, form, parser, defaultValue, required, secret, Kind.VERBATIM);
  }

  /**
   * Returns a copy of this setting with an additional validation.
   *
   * @param check throws {@link IllegalArgumentException} if the value is not allowed. Its message
   *     states what to write instead, without a full stop, for example {@code "write at most 100
   *     characters"}: it is printed after the setting and the value
   */
  public Setting<T> checked(Consumer<T> check) {
    return new Setting<>(
        name, meaning, form, parser.checked(check), defaultValue, required, secret, kind);
  }

  /** Returns the key under {@code election.<provider>.}. */
  public String name() {
    return name;
  }

  /** Returns a short description for messages, including the unit. */
  public String meaning() {
    return meaning;
  }

  /** Returns the value used when none is given. */
  public Optional<T> defaultValue() {
    return Optional.ofNullable(defaultValue);
  }

  /** Returns whether a value must be given. */
  public boolean isRequired() {
    return required;
  }

  /** Returns whether values must never be printed. */
  public boolean isSecret() {
    return secret;
  }

  /** Returns whether this setting stands for all keys below {@code name.}. */
  public boolean isPassThrough() {
    return kind == Kind.PASS_THROUGH;
  }

  /** Returns whether every character of the text is kept, see {@link #verbatim}. */
  public boolean isVerbatim() {
    return kind != Kind.VALUE && (kind != Kind.TEXT || secret);
  }

  /**
   * Parses a value.
   *
   * @throws IllegalArgumentException if the value is invalid; the message says what to write
   *     instead
   */
  public T parse(String raw) {
    return parse(() -> parser.textParser().apply(isVerbatim() ? withoutLineEnd(raw) : raw.strip()));
  }

  /**
   * Parses a value from the elements of a list.
   *
   * @throws IllegalArgumentException if the value is invalid; the message says what to write
   *     instead
   */
  public T parse(List<String> values) {
    if (kind == Kind.VALUE || kind == Kind.COMMAND) {
      return parse(() -> parser.listParser().apply(values));
    }
    if (values.size() != 1) {
      throw new IllegalArgumentException("write one text, not a list");
    }
    return parse(values.getFirst());
  }

  /*
   * A secret that is read from a file often ends with a line break, which is not part of the
   * secret.
   */
  private static String withoutLineEnd(String raw) {
    return raw.replaceFirst("[\\r\\n]+$", "");
  }

  private T parse(Supplier<T> value) {
    try {
      return value.get();
      // A simple parser can throw other exceptions too, for example from substring.
    } catch (RuntimeException e) {
      if (secret) {
        throw new IllegalArgumentException(form);
      }
      String message = e.getMessage();
      boolean isHelpful =
          message != null
              && e instanceof IllegalArgumentException
              && !(e instanceof NumberFormatException);
      throw new IllegalArgumentException(isHelpful ? message : form, e);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
