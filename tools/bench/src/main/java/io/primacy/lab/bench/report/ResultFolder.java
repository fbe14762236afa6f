package io.primacy.lab.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A folder of results: one JSON file for each measurement, and a page with all figures. The files
 * of measurements that are not repeated stay as they are.
 */
public final class ResultFolder {

  /** The page with all figures. */
  public static final String PAGE = "README.md";

  private static final String BEGIN = "<!-- Written by ./primacy bench. -->\n";
  private static final String END = "<!-- End of the generated part. -->\n";
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .build();

  private final Path folder;
  private final List<String> measurements;

  /**
   * A folder that may not exist yet.
   *
   * @param measurements the names of all measurements, in the order of the page; other files are
   *     ignored
   */
  public ResultFolder(Path folder, List<String> measurements) {
    this.folder = folder;
    this.measurements = measurements;
  }

  /** Creates the folder, so that a run fails before it measures anything that it cannot store. */
  public void create() throws IOException {
    Files.createDirectories(folder);
  }

  /** Stores one result. */
  public void write(Result result) throws IOException {
    Files.writeString(
        folder.resolve(result.name() + ".json"), MAPPER.writeValueAsString(result) + "\n");
  }

  /** Adds the values of a repeated measurement to the stored ones. */
  public void append(Result result) throws IOException {
    Optional<Result> stored =
        read().stream().filter(other -> other.name().equals(result.name())).findFirst();
    write(stored.map(earlier -> earlier.with(result)).orElse(result));
  }

  /** Writes the page. */
  public void writePage(Report report) throws IOException {
    Path page = folder.resolve(PAGE);
    if (!Files.exists(page)) {
      Files.writeString(page, "# Benchmark results\n\n" + BEGIN + END);
    }
    replaceGenerated(page, report.page());
  }

  /** All stored results. */
  public List<Result> read() throws IOException {
    List<Result> results = new ArrayList<>();
    for (String name : measurements) {
      Path file = folder.resolve(name + ".json");
      if (Files.exists(file)) {
        results.add(readFile(file));
      }
    }
    return results;
  }

  /** Reads one JSON file, which may be from an older version. */
  public static Result readFile(Path file) throws IOException {
    try {
      return MAPPER.readValue(Files.readAllBytes(file), Result.class);
    } catch (JacksonException e) {
      throw new IOException(e.getOriginalMessage(), e);
    }
  }

  /** The generated part of a page. */
  public static String generated(Path page) throws IOException {
    String text = Files.readString(page);
    return text.substring(begin(page, text), end(page, text));
  }

  /** Replaces the generated part of a page and keeps the rest. */
  public static void replaceGenerated(Path page, String generated) throws IOException {
    String text = Files.readString(page);
    Files.writeString(
        page, text.substring(0, begin(page, text)) + generated + text.substring(end(page, text)));
  }

  private static int begin(Path page, String text) throws IOException {
    return find(page, text, BEGIN) + BEGIN.length();
  }

  private static int end(Path page, String text) throws IOException {
    return find(page, text, END);
  }

  private static int find(Path page, String text, String mark) throws IOException {
    int place = text.indexOf(mark);
    if (place < 0) {
      throw new IOException(page + " has no line " + mark.strip());
    }
    return place;
  }
}
