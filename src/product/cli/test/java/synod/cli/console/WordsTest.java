package synod.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.NotEmpty;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import synod.cli.io.UsageException;
import synod.cli.kv.GetCommand;

/** Checks that the words of a line are exactly what was typed, or that the line is refused. */
class WordsTest {
  private static List<String> words(String line) {
    return Words.of(line).words();
  }

  @Test
  void blanksSeparateAndQuotesJoin() {
    assertThat(words("  put  a\tb ")).containsExactly("put", "a", "b");
    assertThat(words("'{\"a\": 1}' \"it's so\"")).containsExactly("{\"a\": 1}", "it's so");
    assertThat(words("put '' \"\" ")).containsExactly("put", "", "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"a\":1}", "C:\\temp\\new", "it's", "a\\", "a#b", "$HOME", "5\""})
  void aWordIsTakenAsTyped(String word) {
    assertThat(words("put k " + word)).containsExactly("put", "k", word);
  }

  @Test
  void onlyDollarQuotesHaveEscapes() {
    assertThat(words("\"C:\\temp\\new\" 'i\\nj' $'a\\n\\t\\'\\\\'"))
        .containsExactly("C:\\temp\\new", "i\\nj", "a\n\t'\\");
  }

  @Test
  void emptyLinesAndCommentsHaveNoWords() {
    assertThat(words("")).isEmpty();
    assertThat(words(" \t")).isEmpty();
    assertThat(words("# 'tis a comment")).isEmpty();
    assertThat(words(" \t# indented")).isEmpty();
    assertThat(words(",,")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"a", "'tis", "\"a\"b", "\"{\\\"a\\\":1}\"", "$'\\x'", "$'\\", "\uFFFD"})
  void aWordThatWouldBeChangedIsRefused(String word) {
    assertThatThrownBy(() -> Words.of("put k " + word)).isInstanceOf(UsageException.class);
  }

  @Property(tries = 300)
  void everyWordCanBeTyped(
      @ForAll @NotEmpty List<@Chars({'a', ' ', '\t', '\n', '\'', '"', '\\', '$'}) String> words) {
    assertThat(words(String.join(" ", words.stream().map(Words::typed).toList()))).isEqualTo(words);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PUT,a,b c",
        "PUT;a;b c;;",
        " \"PUT\",\"a\",\"b c\"",
        "PUT, a , b c ",
        "PUT,a, \"b c\"",
        "PUT,\"a\", \"b c\"",
        "PUT, a, 'b c'",
        "PUT, \"a\", $'b c'",
        " PUT, 'a', b c",
        "PUT (a, b c)",
        "PUT(\"a\", 'b c');"
      })
  void aRequestMayBeACallOrColumns(String line) {
    assertThat(words(line)).containsExactly("PUT", "a", "b c");
  }

  @Test
  void aThirdColumnIsIgnoredAndAFieldIsNeverAnOption() {
    assertThat(words("DELETE,a,7")).containsExactly("DELETE", "a");
    assertThat(Words.of("GET (-a) --json").arguments(new CommandLine(new GetCommand())))
        .containsExactly("--json", "--", "-a");
  }

  @Test
  void aRowMayHaveJsonInSingleQuotes() {
    assertThat(words("PUT,k,'{\"a\": 1, \"b\": 2}'"))
        .containsExactly("PUT", "k", "{\"a\": 1, \"b\": 2}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT ,a,", "#PUT,a,", " # put; a; ", "#\"PUT\",\"a\",", "# Note,"})
  void aCellThatIsLeftOpenOutsideOfARowIsRefused(String start) {
    String line = start + "\"To do:";

    assertThatThrownBy(() -> Words.of(line)).hasMessageContaining("not closed on this line");
    assertThat(Words.leavesQuoteOpen(line)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"#PUT,a,\"b\"", "# He said, \"first", "# this,\" and left", "# 5\""})
  void aCommentMayHaveQuotes(String line) {
    assertThat(words(line)).isEmpty();
  }

  @Test
  void aQuotedWordAfterAnUnknownOptionIsNoOption() {
    CommandLine get = new CommandLine(new GetCommand());
    String[] arguments = Words.of("get k --stael \"-h\"").arguments(get).toArray(String[]::new);

    assertThatThrownBy(() -> get.parseArgs(arguments)).hasMessageContaining("--stael");
  }

  @Test
  void theCellsOfARowAreTakenAsCsv() {
    assertThat(words("PUT,'tis, padded ")).containsExactly("PUT", "'tis", " padded ");
    assertThat(words("PUT,\"a,b\",\"say \"\"hi\"\"\"")).containsExactly("PUT", "a,b", "say \"hi\"");
    assertThat(words("PUT,'a','b'")).containsExactly("PUT", "'a'", "'b'");
    assertThat(words("PUT,'a,\" \"\"b\"")).containsExactly("PUT", "'a", " \"b");
    assertThat(words("PUT,a,")).containsExactly("PUT", "a", "");
    assertThat(words("PUT, a, \"b, c\"")).containsExactly("PUT", "a", "b, c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"put a,b c,d", "put ,a b", "put (1,2) (3,4)", "put a (b)"})
  void commasAndParenthesesInAnOrdinaryLineAreData(String line) {
    assertThat(String.join(" ", words(line))).isEqualTo(line);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT (a, 7", "PUT (a 7)", "PUT,a", "PUT,a,1,2", "delete (1,2)"})
  void aMalformedRequestIsRefused(String line) {
    assertThatThrownBy(() -> Words.of(line)).hasMessageContaining("PUT (key, value)");
  }
}
