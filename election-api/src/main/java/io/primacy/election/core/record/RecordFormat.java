package io.primacy.election.core.record;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The encoder and decoder for one kind of record.
 *
 * @param isBlocked tests whether a record cannot take another leader or session, for example
 *     because it is full. Nodes never write such a record
 */
public record RecordFormat<T>(
    Function<T, byte[]> encoder, Decoder<T> decoder, Predicate<T> isBlocked) {

  public interface Decoder<T> {
    T decode(byte[] bytes) throws UnreadableRecordException;

    /** Returns the decoded content, or empty if the bytes are unreadable. */
    default Optional<T> tryDecode(byte[] bytes) {
      try {
        return Optional.of(decode(bytes));
      } catch (UnreadableRecordException _) {
        return Optional.empty();
      }
    }
  }

  /** Returns a copy of this format in which a blocked record counts as unreadable. */
  public RecordFormat<T> refusingBlocked() {
    return new RecordFormat<>(
        encoder,
        bytes -> {
          T content = decoder.decode(bytes);
          if (isBlocked.test(content)) {
            throw new UnreadableRecordException(
                "it is full or its counter is exhausted, so no leader or session can follow");
          }
          return content;
        },
        isBlocked);
  }

  /**
   * Returns the stored form of an enum constant, such as {@code step-down} for {@code STEP_DOWN}.
   */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
