package io.primacy.election.core.record;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * How the content of a record is written and read.
 *
 * @param isBlocked whether no leader or no session can follow, for example because the record is
 *     full. Nodes never write such a record
 */
public record RecordFormat<T>(
    Function<T, byte[]> encoder, Decoder<T> decoder, Predicate<T> isBlocked) {

  public interface Decoder<T> {
    T decode(byte[] bytes) throws UnreadableRecordException;

    /** The content, or empty if it is unreadable and the caller does not need to know why. */
    default Optional<T> tryDecode(byte[] bytes) {
      try {
        return Optional.of(decode(bytes));
      } catch (UnreadableRecordException e) {
        return Optional.empty();
      }
    }
  }

  /** A copy of this format, except that a blocked record counts as unreadable. */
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

  /** The word for a constant: {@code step-down} for {@code STEP_DOWN}. */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
