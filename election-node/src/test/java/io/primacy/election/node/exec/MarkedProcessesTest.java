package io.primacy.election.node.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which processes belong to a program, judging by files as Linux writes them. */
class MarkedProcessesTest {

  private static final int NODE = 1000;
  private static final int DATABASE = 26;
  private static final int STRANGER = 1001;
  private static final String NO_LIMIT = "unlimited";
  private static final String MARK = "4711";

  private static final int INIT = 1;
  private static final int SUPERVISOR = 7; // The parent of this node.
  private static final int MANAGER = 5; // The parent of the supervisor.
  private static final int SHELL = 99; // Of another user.

  @TempDir private Path proc;

  @Test
  void eitherMarkIsSufficient() throws IOException {
    process("self", NODE, NO_LIMIT, "");
    String mark = MarkedProcesses.newMark(proc);
    MarkedProcesses marked = new MarkedProcesses(proc, mark);

    process("11", NODE, bytes(mark), "");
    process("12", NODE, NO_LIMIT, "A=b\0PRIMACY_GROUP=" + mark + "\0C=d\0");
    process("13", NODE, NO_LIMIT, "PRIMACY_GROUP=" + mark + "0\0");
    process("14", NODE, bytes(mark + "0"), "");

    assertTrue(marked.contains(11), "it has overwritten its environment");
    assertTrue(marked.contains(12), "it has changed its limits");
    assertFalse(marked.contains(13));
    assertFalse(marked.contains(14));
    assertFalse(marked.contains(15), "it has ended");
  }

  @Test
  void aProcessOfAnotherUserDoesNotCount() throws IOException {
    process("self", NODE, NO_LIMIT, "");
    String mark = MarkedProcesses.newMark(proc);
    MarkedProcesses marked = new MarkedProcesses(proc, mark);

    process("11", STRANGER, bytes(mark), "PRIMACY_GROUP=" + mark + "\0");

    assertFalse(marked.contains(11));
  }

  @Test
  void aProcessOfAUserOfTheProgramCounts() throws IOException {
    process("self", 0, NO_LIMIT, "");
    String mark = MarkedProcesses.newMark(proc);
    MarkedProcesses marked = new MarkedProcesses(proc, mark);
    process("11", DATABASE, bytes(mark), "");
    process("12", DATABASE, bytes(mark), "");
    assertFalse(marked.contains(12));

    marked.trustUserOf(11); // For example, it was started with setpriv.
    process("13", STRANGER, bytes(mark), "");
    marked.trustUserOf(13); // A program can use several users.
    Files.delete(proc.resolve("12/auxv")); // Linux can hide it after a change of the user.

    assertTrue(marked.contains(12));
  }

  @Test
  void oneRootProcessInTheProgramDoesNotMakeOtherRootProcessesCount() throws IOException {
    process("self", NODE, NO_LIMIT, "");
    String mark = MarkedProcesses.newMark(proc);
    MarkedProcesses marked = new MarkedProcesses(proc, mark);
    process("11", 0, bytes(mark), "");
    process("12", 0, bytes(mark), "");

    marked.trustUserOf(11);

    assertFalse(marked.contains(12));
  }

  /* Everybody can read the marks and copy them. */
  @Test
  void aNodeOfRootIgnoresProcessesThatOtherUsersHaveMarked() throws IOException {
    process("self", 0, NO_LIMIT, "");
    String mark = MarkedProcesses.newMark(proc);
    MarkedProcesses marked = new MarkedProcesses(proc, mark);
    process("11", DATABASE, bytes(mark), "");
    marked.trustUserOf(11);
    String variable = "PRIMACY_GROUP=" + mark + "\0";

    process("12", 0, bytes(mark), variable);
    startedWith("12", SHELL, true); // For example, sudo asks for a password.
    process("13", 0, bytes(mark), variable);
    startedWith("13", INIT, true);
    process("14", 0, bytes(mark), variable);
    startedWith("14", SHELL, false); // For example, sudo has started a command.
    process("15", DATABASE, bytes(mark), variable);
    startedWith("15", SHELL, false);
    process("16", 0, bytes(mark), variable);
    Files.delete(proc.resolve("16").resolve("auxv"));

    for (int pid = 12; pid <= 16; pid++) {
      assertFalse(marked.contains(pid), "process " + pid);
    }
  }

  /* Other users can neither enter the namespace of the program, nor leave that of this node. */
  @Test
  void theNamespaceOfTheProgramIsDecisiveForANodeOfRoot() throws IOException {
    process("self", 0, NO_LIMIT, "");
    namespace("self", 1);
    String mark = MarkedProcesses.newMark(proc);
    MarkedProcesses marked = new MarkedProcesses(proc, mark);
    process("11", 0, bytes(mark), "");
    namespace("11", 2);
    process("12", STRANGER, NO_LIMIT, "");
    namespace("12", 2);
    process("13", 0, bytes(mark), "");
    namespace("13", 1);
    process("14", 0, bytes(mark), "");
    namespace("14", 3);
    process("15", 0, NO_LIMIT, "");
    namespace("15", 3);

    marked.addNamespace(11);

    assertTrue(marked.contains(12), "it has changed its user and its limit");
    assertFalse(marked.contains(13), "somebody has copied the marks");
    assertTrue(marked.contains(14), "the program has started it in a namespace of its own");
    assertFalse(marked.contains(15));

    marked.clear();

    assertFalse(marked.contains(12), "the number of the namespace can belong to another one");
  }

  @Test
  void aNodeOfRootFindsProcessesThatHaveLostTheirParent() throws IOException {
    process("self", 0, NO_LIMIT, "");
    String mark = MarkedProcesses.newMark(proc);
    MarkedProcesses marked = new MarkedProcesses(proc, mark);

    process("11", 0, bytes(mark), "");
    process("12", 0, NO_LIMIT, "PRIMACY_GROUP=" + mark + "\0");
    process("13", 0, bytes(mark), "");
    startedWith("13", SUPERVISOR, false); // Or a process manager that has started it.

    assertTrue(marked.contains(11));
    assertTrue(marked.contains(12));
    assertTrue(marked.contains(13));
  }

  @Test
  void aNodeOfRootFindsAnOrphanThatADistantAncestorHasAdopted() throws IOException {
    process("self", 0, NO_LIMIT, "");
    process("" + SUPERVISOR, 0, NO_LIMIT, "");
    startedWith("" + SUPERVISOR, MANAGER, false);
    process("11", 0, bytes(MARK), "");
    startedWith("11", MANAGER, false);

    assertTrue(new MarkedProcesses(proc, MARK).contains(11));
  }

  @Test
  void aNodeOfRootFindsAnOrphanOf32Bits() throws IOException {
    process("self", 0, NO_LIMIT, "");
    process("11", 0, bytes(MARK), "");
    ByteBuffer pairs = ByteBuffer.allocate(24).order(ByteOrder.nativeOrder());
    Files.write(proc.resolve("11/auxv"), pairs.putInt(6).putInt(4096).putInt(23).array());

    assertTrue(new MarkedProcesses(proc, MARK).contains(11));
  }

  @Test
  void aNodeOfAnotherUserFindsAProcessWhateverItsParentIs() throws IOException {
    process("self", NODE, NO_LIMIT, "");
    process("11", NODE, bytes(MARK), "");
    startedWith("11", SHELL, false);

    assertTrue(new MarkedProcesses(proc, MARK).contains(11));
  }

  @Test
  void theMarksAreFoundDespiteALowerSoftLimitOrALargeEnvironment() throws IOException {
    process("self", NODE, NO_LIMIT, "");
    process("11", NODE, bytes(MARK), "");
    Path limits = proc.resolve("11/limits");
    Files.writeString(limits, Files.readString(limits).replaceFirst(bytes(MARK), "4096"));
    process("12", NODE, NO_LIMIT, "A=b\0".repeat(500_000) + "PRIMACY_GROUP=" + MARK + "\0");
    MarkedProcesses marked = new MarkedProcesses(proc, MARK);

    assertTrue(marked.contains(11));
    assertTrue(marked.contains(12));
  }

  @Test
  void theProcessesOfTheNextProgramAreFoundToo() throws IOException {
    process("self", 0, NO_LIMIT, "");
    MarkedProcesses marked = new MarkedProcesses(proc, MARK);

    marked.clear();

    process("11", 0, bytes(MARK), "");
    assertTrue(marked.contains(11));
  }

  /* Otherwise two nodes on one machine would kill each other's programs. */
  @Test
  void eachNodeHasItsOwnMark() {
    assertNotEquals(MarkedProcesses.newMark(proc), MarkedProcesses.newMark(proc));
  }

  @Test
  void aProgramInsideAnotherOneHasALowerLimit() throws IOException {
    process("self", NODE, NO_LIMIT, "");
    String outer = MarkedProcesses.newMark(proc);
    process("self", NODE, bytes(outer), "");
    String inner = MarkedProcesses.newMark(proc);

    assertNotEquals(outer, inner);
    assertThat(Long.parseLong(inner)).isLessThan(Long.parseLong(outer));
  }

  @Test
  void aMarkOfAnEarlierVersionIsOnlyAVariable() throws IOException {
    process("self", NODE, NO_LIMIT, "");
    String mark = "0b5e7d4c-3f0a-4c0e-9d5e-1f2a3b4c5d6e";
    MarkedProcesses marked = new MarkedProcesses(proc, mark);
    process("11", NODE, NO_LIMIT, "PRIMACY_GROUP=" + mark + "\0");
    process("12", NODE, NO_LIMIT, "");

    assertEquals("", marked.shellCommand());
    assertTrue(marked.contains(11));
    assertFalse(marked.contains(12));
  }

  private void process(String name, int user, String limit, String environment) throws IOException {
    Path process = Files.createDirectories(proc.resolve(name));
    Files.writeString(
        process.resolve("status"),
        "Name:\tjava\nPPid:\t%d\nUid:\t%d\t0\t0\t0\nGid:\t0\n"
            .formatted(name.equals("self") ? SUPERVISOR : INIT, user));
    Files.writeString(
        process.resolve("limits"),
        """
        Limit                     Soft Limit           Hard Limit           Units
        Max core file size        0                    unlimited            bytes
        Max resident set          %1$-20s %1$-20s bytes
        Max processes             96355                96355                processes
        """
            .formatted(limit));
    Files.writeString(process.resolve("environ"), environment);
    Files.write(process.resolve("auxv"), auxiliaryVector(false));
  }

  private void namespace(String process, int number) throws IOException {
    Path directory = Files.createDirectories(proc.resolve(process).resolve("ns"));
    Path name = Path.of("uts:[" + number + "]");
    Files.createFile(directory.resolve(name)); // Linux can open the link although it shows no path.
    Files.createSymbolicLink(directory.resolve("uts"), name);
  }

  /* Privileged: by the owner of the executable file, not by its parent. */
  private void startedWith(String name, int parent, boolean privileged) throws IOException {
    Path process = proc.resolve(name);
    String status = Files.readString(process.resolve("status"));
    Files.writeString(
        process.resolve("status"), status.replaceFirst("PPid:\t[0-9]+", "PPid:\t" + parent));
    Files.write(process.resolve("auxv"), auxiliaryVector(privileged));
  }

  /* Pairs of a type and a value. Type 23 is AT_SECURE, type 0 the end. */
  private static byte[] auxiliaryVector(boolean privileged) {
    ByteBuffer pairs = ByteBuffer.allocate(48).order(ByteOrder.nativeOrder());
    return pairs.putLong(6).putLong(4096).putLong(23).putLong(privileged ? 1 : 0).array();
  }

  private static String bytes(String mark) {
    return Long.toString(Long.parseLong(mark) * 1024);
  }
}
