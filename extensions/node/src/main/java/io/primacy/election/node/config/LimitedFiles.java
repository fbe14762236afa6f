package io.primacy.election.node.config;

import static io.primacy.election.node.config.ConfigFile.refused;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.internal.text.ConfigLimits;
import io.primacy.election.internal.text.Excerpt;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads a configuration file and its includes, up to a limit for all of them together. Each error
 * begins with a subject that the caller supplies, such as "Configuration file 'node.conf'".
 */
final class LimitedFiles {

  private static final int URL_TIMEOUT_MILLIS = 30_000;
  private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(UTF_8);

  private int remainingBytes = ConfigLimits.MAX_BYTES;

  static String subjectOfMainFile(Path file) {
    return "Configuration file '" + Excerpt.of(file.toString()) + "'";
  }

  /** Returns the content without a byte-order mark. */
  byte[] read(URI file, String subject) {
    byte[] content;
    try (InputStream in = open(file, subject)) {
      content = in.readNBytes(remainingBytes + 1);
    } catch (NoSuchFileException _) {
      throw refused(subject + " does not exist. Name an existing one with --config.");
    } catch (AccessDeniedException _) {
      throw refused(subject + " cannot be read: permission denied. Let this user read it.");
    } catch (IOException | IllegalArgumentException e) {
      throw refused(subject + " cannot be read: " + Excerpt.of(e.toString()) + ". Check its name.");
    }
    remainingBytes -= content.length;
    if (remainingBytes < 0) {
      throw refused(
          "%s %s, counting all included files. Remove what is not Primacy's configuration."
              .formatted(subject, ConfigLimits.TOO_LARGE));
    }
    for (byte each : content) {
      if (each == 0) { // UTF-16 would otherwise pass for text with unknown keys.
        throw refused(subject + " is not text in UTF-8. Save it as UTF-8.");
      }
    }
    int mark = BYTE_ORDER_MARK.length;
    boolean isMarked = Arrays.equals(Arrays.copyOf(content, mark), BYTE_ORDER_MARK);
    return isMarked ? Arrays.copyOfRange(content, mark, content.length) : content;
  }

  /** Returns the content of a file in UTF-8, in which each line ends with a line feed. */
  String readText(URI file, String subject) {
    ByteBuffer bytes = ByteBuffer.wrap(read(file, subject));
    try {
      return UTF_8.newDecoder().decode(bytes).toString().replaceAll("\r\n?", "\n");
    } catch (CharacterCodingException _) {
      long line = new String(bytes.array(), 0, bytes.position() + 1, UTF_8).lines().count();
      throw refused(subject + " is not text in UTF-8 (line " + line + "). Save it as UTF-8.");
    }
  }

  private static InputStream open(URI file, String subject) throws IOException {
    if ("file".equals(file.getScheme()) && !file.isOpaque()) {
      if (Files.isDirectory(Path.of(file))) {
        throw refused(subject + " is a directory. Name the file in it.");
      }
      return Files.newInputStream(Path.of(file));
    }
    URLConnection connection = file.toURL().openConnection();
    connection.setConnectTimeout(URL_TIMEOUT_MILLIS);
    connection.setReadTimeout(URL_TIMEOUT_MILLIS);
    return connection.getInputStream();
  }
}
