package io.primacy.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;

/** The exit code of a script, and what it wrote to both of its output streams. */
record ScriptResult(int code, String output) {

  static ScriptResult of(ProcessBuilder script) throws IOException, InterruptedException {
    Process process = script.redirectErrorStream(true).start();
    String output = process.inputReader(UTF_8).readAllAsString();
    return new ScriptResult(process.waitFor(), output);
  }
}
