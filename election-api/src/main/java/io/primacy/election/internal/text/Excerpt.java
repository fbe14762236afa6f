package io.primacy.election.internal.text;

/** Shortens long text, to keep messages readable. */
public final class Excerpt {

  private static final int MAX_LENGTH = 200;
  private static final int PREFIX_LENGTH = 60;

  private Excerpt() {}

  /**
   * Returns a short text in full, and a long text as its beginning and its length: {@code "abc...
   * (1000 characters)"}. Passwords are {@linkplain Secrets redacted} first, because a truncated URL
   * is no longer recognizable.
   */
  public static String of(String text) {
    return shortened(Secrets.redactAny(text));
  }

  private static String shortened(String text) {
    if (text.length() <= MAX_LENGTH) {
      return text;
    }
    int end =
        Character.isHighSurrogate(text.charAt(PREFIX_LENGTH - 1))
            ? PREFIX_LENGTH - 1
            : PREFIX_LENGTH;
    int characters = text.codePointCount(0, text.length());
    return text.substring(0, end) + "... (" + characters + " characters)";
  }
}
