package synod.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.checker.history.Bytes;
import synod.checker.history.HistoryFormatException;
import synod.checker.history.HistoryReader;
import synod.checker.history.HistoryWriter;
import synod.checker.history.Invocation;
import synod.checker.history.Invocation.Condition;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;

/**
 * Tests that history files can be read back, and that the location of an error in a damaged file is
 * reported.
 */
class HistoryFilesTest {
  private static final Bytes KEY = Bytes.utf8("key \"1\" \\ ü 😀");
  private static final Bytes BINARY = Bytes.of(new byte[] {0, -1, 10, 13, 127});
  private static final ObservedKey SEEN = new ObservedKey(BINARY, 4);

  @TempDir Path folder;

  @Test
  void everyKindOfEventIsReadAsItWasWritten() throws IOException {
    List<Invocation> operations =
        List.of(
            new Invocation.Put(KEY, BINARY, Condition.NONE),
            new Invocation.Put(BINARY, Bytes.utf8(""), Condition.ABSENT),
            new Invocation.Put(KEY, Bytes.utf8("v"), Condition.PRESENT),
            new Invocation.Delete(KEY, Condition.modRevision(Long.MAX_VALUE)),
            new Invocation.Delete(KEY, Condition.NONE),
            new Invocation.Get(KEY),
            new Invocation.Get(BINARY),
            new Invocation.StaleGet(KEY, 17),
            new Invocation.StaleGet(KEY, 0),
            new Invocation.Put(KEY, BINARY, Condition.modRevision(3)),
            new Invocation.Put(KEY, BINARY, Condition.NONE),
            new Invocation.Get(KEY));
    List<Response> outcomes =
        List.of(
            new Response.Applied(9),
            new Response.Applied(10, ObservedKey.ABSENT),
            new Response.Applied(11, SEEN),
            new Response.ConditionFailed(0),
            new Response.NotFound(),
            new Response.Read(SEEN),
            new Response.Read(ObservedKey.ABSENT, 0),
            new Response.Read(new ObservedKey(KEY, Response.UNREPORTED), 12),
            new Response.Refused("no \"quorum\"\n"),
            new Response.ConditionFailed(Response.UNREPORTED),
            new Response.Unknown("timed out \u0001"));
    Path file = folder.resolve("history.jsonl");
    AtomicLong clock = new AtomicLong(-5);
    try (HistoryWriter writer = new HistoryWriter(file, clock::getAndIncrement)) {
      List<Long> ids = new ArrayList<>();
      operations.forEach(operation -> ids.add(writer.invoke("c 1", "n\"2", operation)));
      for (int i = 0; i < outcomes.size(); i++) {
        writer.complete(ids.get(i), outcomes.get(i));
      }
    }
    List<OperationHistory.Entry> entries = HistoryReader.read(file).entries();
    assertThat(entries).extracting(OperationHistory.Entry::operation).isEqualTo(operations);
    assertThat(entries.subList(0, outcomes.size()))
        .extracting(OperationHistory.Entry::outcome)
        .isEqualTo(outcomes);
    OperationHistory.Entry last = entries.get(outcomes.size());
    assertThat(last.open()).isTrue();
    assertThat(last.completedAt()).isEqualTo(OperationHistory.NEVER);
    assertThat(entries.get(0).invokedAt()).isEqualTo(-5);
    assertThat(entries.get(0).completedAt()).isEqualTo(-5 + operations.size());
    assertThat(entries)
        .allMatch(each -> each.process().equals("c 1") && each.node().equals("n\"2"));
  }

  @Test
  void aRecordedHistoryIsJudgedLikeTheOneInMemory() throws IOException {
    OperationHistory history =
        SimulatedStore.run(new Random(3), new SimulatedStore.Load(500, 3, 8, 0.1, 0.3, 0.2));
    Verdict verdict = HistoryFiles.check(recorded(history));
    assertThat(verdict).isEqualTo(LinearizabilityChecker.check(history));
    assertThat(verdict.ok()).isTrue();
  }

  @Test
  void aFileThatIsCutOffAnywhereIsReadUpToThere() throws IOException {
    OperationHistory history =
        SimulatedStore.run(new Random(5), new SimulatedStore.Load(8, 1, 3, 0.1, 0.3, 0.2));
    byte[] whole = Files.readAllBytes(recorded(history));
    int header = new String(whole, StandardCharsets.UTF_8).indexOf('\n');
    for (int length = header; length < whole.length; length++) {
      Path cut = folder.resolve("cut.jsonl");
      Files.write(cut, Arrays.copyOf(whole, length));
      Verdict verdict = HistoryFiles.check(cut);
      assertThat(verdict.ok()).as("%d bytes: %s", length, verdict).isTrue();
      boolean lineEnds = whole[length] == '\n' || whole[length - 1] == '\n';
      if (lineEnds) {
        assertThat(verdict.notes()).isEmpty();
      } else {
        assertThat(verdict.toString())
            .contains("cut.jsonl:")
            .contains("the last line is truncated");
      }
    }
  }

  @Test
  void aFileWithoutItsHeaderIsRefused() throws IOException {
    assertThat(problem("{\"format\":\"synod-hist")).contains("the header line is missing");
    assertThat(problem("{\"format\":\"other\",\"version\":1}\n")).contains(":1: not the header");
    assertThat(problem("{\"format\":\"synod-history\",\"version\":2}\n"))
        .contains(":1: format version 2; this reader knows 1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      value = {
        "nonsense | Unrecognized token 'nonsense'",
        "[] | not a JSON object",
        "{} | \"event\" must be a string",
        "{\"event\":\"invoke\",\"id\":1,\"time\":1,\"process\":\"p\",\"node\":\"\",\"op\":\"get\"}"
            + " | \"key\" must be a string",
        "{\"event\":\"invoke\",\"id\":1,\"time\":1,\"process\":\"p\",\"node\":\"\",\"op\":\"fly\","
            + "\"key\":\"k\"} | unknown op \"fly\"",
        "{\"event\":\"invoke\",\"id\":1,\"time\":1.5,\"process\":\"p\"} | not a whole number or a string: 1.5, at column",
        "{\"event\":\"invoke\",\"id\":1,\"id\":2} | Duplicate field 'id'",
        "{\"event\":\"invoke\",\"id\":1,\"time\":1,\"process\":\"p\",\"node\":\"\",\"op\":\"get\","
            + "\"key\":\"k\",\"ttl\":3} | unknown field \"ttl\"",
        "{\"event\":\"invoke\",\"id\":1,\"time\":1,\"process\":\"p\",\"node\":\"\",\"op\":\"get\","
            + "\"key64\":\"%%%%\"} | \"key64\": Illegal base64",
        "{\"event\":\"invoke\",\"id\":0,\"time\":1,\"process\":\"p\",\"node\":\"\",\"op\":\"get\","
            + "\"key\":\"k\"} | operation 0 begins after operation 0",
        "{\"event\":\"complete\",\"id\":5,\"time\":9,\"result\":\"absent\"} | isn't in flight",
        "{\"event\":\"complete\",\"id\":0,\"time\":-9,\"result\":\"absent\"} | before it began",
        "{\"event\":\"complete\",\"id\":0,\"time\":9,\"result\":\"great\"} | unknown result",
        "{\"event\":\"complete\",\"id\":0,\"time\":9,\"result\":\"not-found\"} | cannot end as",
        "{\"event\":\"complete\",\"id\":0,\"time\":9,\"result\":\"found\",\"value\":\"v\","
            + "\"modRevision\":0} | a value at revision 0",
        "{\"event\":\"complete\",\"id\":0,\"time\":9,\"result\":\"absent\"}} | Unexpected close marker",
        "{} {} | after the object",
        "{\"event\":\"complete\",\"id\":0,\"time\":9,\"result\":\"abs | was expecting closing quote",
        "{\"event\":\"complete\",\"id\":0,\"time\":99999999999999999999} | out of range of long",
        "{\"event\":\"comp\\lete\"} | Unrecognized character escape"
      })
  void aDamagedLineIsReportedWithTheReason(String line, String complaint) throws IOException {
    String before =
        """
        {"format":"synod-history","version":1}
        {"event":"invoke","id":0,"time":1,"process":"p","node":"n1","op":"get","key":"k"}
        """;
    assertThat(problem(before + line + "\n")).contains("damaged:3: ").contains(complaint);
  }

  @Test
  void bytesThatAreNotTextAreNamedWithTheirLine() throws IOException {
    Path file = folder.resolve("damaged");
    Files.write(file, "{\"format\":\"synod-history\",\"version\":1}\n\0\n".getBytes("UTF-8"));
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 2] = (byte) 0xff;
    Files.write(file, bytes);
    assertThatThrownBy(() -> HistoryFiles.check(file))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessage(file + ":2: not UTF-8");
  }

  @Test
  void aFileOfAnotherKindIsRefused() throws IOException {
    assertThat(problem("")).contains("neither a history of Synod");
    assertThat(problem("#!/bin/sh\n")).contains("neither a history of Synod");
    assertThatThrownBy(() -> HistoryFiles.check(folder.resolve("missing")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("missing");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "INFO  jepsen.util - 1 :ok :read 3 | process 1 ends read, but had started nothing",
        "INFO  jepsen.util - 0 :ok :write 3 | process 0 ends write 3, but had started write 2",
        "INFO  jepsen.util - 0 :invoke :write 3 | process 0 starts an operation before it has finished",
        "INFO  jepsen.util - 0 :fail :write :timed-out | only a read can time out",
        "INFO  jepsen.util - 1 :invoke :cas 3 | not a pair: 3",
        "INFO  jepsen.util - 1 :invoke :increment 3 | unknown function :increment",
        "INFO  jepsen.util - 1 :crash :read nil | unknown type :crash",
        "INFO  jepsen.util - 1 :invoke | not an event in a register log"
      })
  void aDamagedRegisterLogIsNamedWithItsLine(String line, String complaint) throws IOException {
    assertThat(problem("INFO  jepsen.util - 0 :invoke :write 2\n" + line + "\n"))
        .contains("damaged:2: ")
        .contains(complaint);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      value = {
        "{:process 0, :type :ok, :f :put, :key \"1\", :value nil} | :put without a value",
        "{:process 0, :type :ok, :f :put, :key \"2\", :value \"a\"} | process 0 ends put a",
        "{:process 1, :type :invoke, :f :drop, :key \"1\", :value \"a\"} | unknown function :drop",
        "{:process 1, :type :fail, :f :put, :key \"1\", :value \"a\"} | unknown type :fail",
        "{:process 1, :type :invoke | not an event in a map log"
      })
  void aDamagedMapLogIsNamedWithItsLine(String line, String complaint) throws IOException {
    String before = "{:process 0, :type :invoke, :f :put, :key \"1\", :value \"a\"}\n";
    assertThat(problem(before + line + "\n")).contains("damaged:2: ").contains(complaint);
  }

  @Test
  void aRegisterLogThatIsCutOffIsReadUpToThere() throws IOException {
    Path file = folder.resolve("cut.log");
    Files.writeString(
        file,
        """
        INFO  jepsen.util - 0 :invoke :write 2
        INFO  jepsen.util - 0 :ok :write 2
        INFO  jepsen.util - 0 :inv""");
    Verdict verdict = HistoryFiles.check(file);
    assertThat(verdict.ok()).isTrue();
    assertThat(verdict.notes()).singleElement().asString().contains("cut.log:3: the last line");
  }

  @Test
  void aRegisterOperationWithoutEndMayTakeEffectLater() throws IOException {
    Path file = folder.resolve("open.log");
    Files.writeString(
        file,
        """
        INFO  jepsen.util - 0 :invoke :write 2
        INFO  jepsen.util - 1 :invoke :read nil
        INFO  jepsen.util - 1 :ok :read nil
        INFO  jepsen.util - 1 :invoke :read nil
        INFO  jepsen.util - 1 :fail :read :timed-out
        INFO  jepsen.util - 1 :invoke :read nil
        INFO  jepsen.util - 1 :ok :read 2
        """);
    assertThat(HistoryFiles.check(file).ok()).isTrue();
  }

  @Test
  void theWriterDoesNotOverwriteAHistory() throws IOException {
    Path file = folder.resolve("history.jsonl");
    new HistoryWriter(file, System::nanoTime).close();
    assertThatThrownBy(() -> new HistoryWriter(file, System::nanoTime))
        .isInstanceOf(FileAlreadyExistsException.class);
  }

  @Test
  void theWriterRejectsImpossibleEvents() throws IOException {
    try (HistoryWriter writer =
        new HistoryWriter(folder.resolve("history.jsonl"), System::nanoTime)) {
      long id = writer.invoke("c", "n", new Invocation.Get(KEY));
      assertThatIllegalArgumentException()
          .isThrownBy(() -> writer.complete(id, new Response.Applied(1)))
          .withMessageContaining("cannot end as");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> writer.complete(id + 1, new Response.NotFound()));
    }
  }

  @Test
  void anAnswerAfterTheEndLeavesTheOutcomeUnknown() throws IOException {
    Path file = folder.resolve("history.jsonl");
    HistoryWriter writer = new HistoryWriter(file, System::nanoTime);
    long id = writer.invoke("c", "n", new Invocation.Put(KEY, BINARY, Condition.NONE));
    writer.close();
    writer.complete(id, new Response.Applied(1));
    assertThatIllegalStateException()
        .isThrownBy(() -> writer.invoke("c", "n", new Invocation.Get(KEY)));
    assertThat(HistoryReader.read(file).entries())
        .singleElement()
        .matches(OperationHistory.Entry::open);
  }

  @Test
  void manyThreadsMayRecordAtOnce() throws Exception {
    Path file = folder.resolve("history.jsonl");
    try (HistoryWriter writer = new HistoryWriter(file, System::nanoTime)) {
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        String process = "c" + i;
        Thread thread = new Thread(() -> readOften(writer, process));
        thread.start();
        threads.add(thread);
      }
      for (Thread thread : threads) {
        thread.join();
      }
    }
    Verdict verdict = HistoryFiles.check(file);
    assertThat(verdict.ok()).isTrue();
    assertThat(verdict.operations()).isEqualTo(400);
  }

  private static void readOften(HistoryWriter writer, String process) {
    for (int i = 0; i < 100; i++) {
      long id = writer.invoke(process, "n1", new Invocation.Get(KEY));
      writer.complete(id, new Response.Read(ObservedKey.ABSENT, 0));
    }
  }

  /** Writes the history to a file as it would have been recorded during a run. */
  private Path recorded(OperationHistory history) throws IOException {
    Path file = folder.resolve("recorded.jsonl");
    List<OperationHistory.Event> events = OperationHistory.events(history.entries());
    AtomicLong now = new AtomicLong();
    try (HistoryWriter writer = new HistoryWriter(file, now::get)) {
      for (OperationHistory.Event event : events) {
        OperationHistory.Entry entry = event.entry();
        now.set(event.invocation() ? entry.invokedAt() : entry.completedAt());
        if (event.invocation()) {
          writer.invoke(entry.process(), entry.node(), entry.operation());
        } else {
          writer.complete(entry.id(), entry.outcome());
        }
      }
    }
    return file;
  }

  private String problem(String content) throws IOException {
    Path file = folder.resolve("damaged");
    Files.writeString(file, content);
    try {
      return "no problem, but " + HistoryFiles.check(file);
    } catch (HistoryFormatException problem) {
      return problem.getMessage();
    }
  }
}
