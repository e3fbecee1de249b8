package synod.cli.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import synod.cli.transfer.format.CsvRows;

/** Checks how files are read, with {@code --dry-run}, which needs no cluster. */
class ImportCommandTest {
  private static Ended check(byte[] file, String options) {
    return Ended.run(file, ("import - --dry-run --format " + options).split(" "));
  }

  private static Ended check(String file, String options) {
    return check(file.getBytes(UTF_8), options);
  }

  private static List<String> rows(Ended ended) {
    assertThat(ended.exitCode()).as(ended.err()).isZero();
    return ended.out().lines().filter(line -> line.contains("\t")).toList();
  }

  static Stream<Arguments> savedFiles() {
    return Stream.of(
        arguments("csv", "key,value\na,\"1,5\"\nb,é\n", ""),
        arguments("csv", "\uFEFFKEY;Value \r\na;1,5\r\n;\r\n\r\nb;é\r\n;\r\n", ""),
        arguments("csv", "\"key\"\t\"value\"\r\"a\"\t\"1,5\"\r  \r\"b\"\t\"é\"", ""),
        arguments("csv", ",,,,\n,value,,key,\n,\"1,5\",,a,\n,é,,b,\n", ""),
        arguments(
            "csv", "sep=;\nPrices, 2024;\n;\nkey;value\na;1,5\nb;é\n", "line 4 is the header"),
        arguments(
            "csv", "# Saved: May 1, 2024\nkey,value\na,\"1,5\"\nb,é\n", "line 2 is the header"),
        arguments("csv", "key, value\na, \"1,5\"\nb, é\n", "spaces outside of quotes"),
        arguments("csv", "key;note;value\na;x;1,5\nb;;é\n", "left out: \"note\""),
        arguments("csv", "key;value\na;1,5\nb;é\na;1,5\n", "repetitions are left out (1 row)"),
        arguments("csv --header", "Prices;\nitem;price\na;1,5\nb;é\n", "line 2 is the header"),
        arguments("csv --header", ";Prices;\n;item;price\n;a;1,5\n;b;é\n", "line 2 is the header"),
        arguments("csv --key item", ";Prices\nitem;price\na;1,5\nb;é\n", "line 2 is the header"),
        arguments("csv --no-header", "a;1,5\nb;é\n", ""),
        arguments("csv --no-header --delimiter |", "a|1,5\nb|é\n", ""),
        arguments("csv --no-header --key 3 --value 1", "1,5;x;a\né;y;b\n", "left out: \"2\""),
        arguments("csv --key=Item", "price;item\n1,5;a\né;b\n", ""),
        arguments(
            "csv --key id --value 2024", "x;y\nid;2024\na;1,5\nb;é\n", "line 2 is the header"),
        arguments("tsv", "key\tvalue\na\t1,5\nb\té\n", ""),
        arguments("json", "\uFEFF{\r\n \"a\": \"1,5\",\r\n \"b\": \"\\u00e9\"}\r\n", ""),
        arguments(
            "json", "[{\"Key\":\"a\",\"VALUE\":\"1,5\"},{\"key\":\"b\",\"value64\":\"w6k=\"}]", ""),
        arguments(
            "ndjson --key id --value v",
            "{\"id\":\"a\",\"v\":\"1,5\",\"x\":[1]}\r\n\r\n{\"v\":\"é\",\"id\":\"b\"}",
            "left out: \"x\""),
        arguments("properties", "\uFEFF# c \\\r\na = 1,\\\r\n  5\r\n\r\n! d\r\nb:\\u00e9", ""));
  }

  @ParameterizedTest
  @MethodSource
  void savedFiles(String options, String file, String note) {
    Ended ended = check(file, options);

    assertThat(rows(ended)).containsExactly("a\t1,5", "b\té");
    assertThat(ended.err()).contains(note).hasLineCount(note.isEmpty() ? 0 : 1);
  }

  static Stream<Arguments> refusedFiles() {
    return Stream.of(
        arguments("csv", "\ncountry,capital\na,b\n", 2, "\"country\", \"capital\". If it is, give"),
        arguments("csv", "a,b\nkey,value\nc,d\n", 1, "--key key --value value"),
        arguments("csv", "a,b;c\nd,e;f\n", 1, "--delimiter ',' or --delimiter ';'"),
        arguments("csv", "a|b\nc|d\n", 1, "only one column"),
        arguments("csv --header", "a,b,c\n1,2,3\n", 1, "which columns"),
        arguments("csv --header", "user,key\nann,1\n", 1, "which columns"),
        arguments("csv", ",capital\na,b\nc,d\n", 1, "a title or a header"),
        arguments("csv --header", ",capital\na,b\nc,d\n", 1, "a title or a header"),
        arguments("json", "{\"key\":\"a\",\"value\":\"b\"}\n", 1, "--format jsonl"),
        arguments("csv", "key,value,value\n1,2,3\n", 1, "which columns"),
        arguments("csv --key nmae", "name,b\n1,2\n", 1, "This row has \"name\", \"b\""),
        arguments("csv --no-header", "Title,\na,b\n", 1, "a title or a key without a value"),
        arguments("csv", "key,value\na,\"x\r\ny\"\nb,Lee, Ann\n", 4, "column 3 has text"),
        arguments("csv", "key,value,\nb,Lee, Ann\n", 2, "column 3 has text"),
        arguments("csv", "key,value\r\na,1\r\n\r\nb\r\n", 4, "no column 2"),
        arguments("csv", "key,value\na,1\n,2\n", 3, "the key is empty"),
        arguments("csv", "key,value\na,1\n\uFEFFkey,value\n", 3, "repeats the header"),
        arguments("csv", "key,value\na,1\nb,\"x\nc,2\n", 3, "begins with a quote"),
        arguments("csv", "key,value\na,1\nb,2\na,3\n", 4, "\"a\" has another value in line 2"),
        arguments("csv", "key,value\n" + ",".repeat(20_000), 2, "more than 16384 columns"),
        arguments("json", "{\"a\": 1,\n\"a\": 2}", 2, "another value in line 1"),
        arguments("json", "{\"a\": 1,\n\"b\": }", 2, "not valid JSON"),
        arguments("json", "{\"a\": 1,\n\"b\": [2", 2, "not valid JSON"),
        arguments("json", "{\"a\": 1}\n{\"b\": 2}", 2, "--format jsonl"),
        arguments("json", "{\"a\": \"\\ud800\"}", 1, "half of a character"),
        arguments("json", "", 1, "expected a JSON object"),
        arguments("json --key a", "{\"a\": 1}", 1, "do not apply"),
        arguments("jsonl", "\n{\"id\": 1, \"value\": 2}", 2, "[\"id\", \"value\"]"),
        arguments("jsonl", "{\"key\": null, \"value\": 2}", 1, "not a string or a number"),
        arguments("jsonl", "{\"key\":\"a\",\"key64\":\"Yg==\",\"value\":2}", 1, "two different"),
        arguments("jsonl", "{\"key64\": \"?\", \"value\": 2}", 1, "base64"),
        arguments("properties", "a=1\\\n2\nb=3\na=4\n", 4, "another value in line 1"),
        arguments("properties", "a=1\nb=C:\\users\n", 2, "Write a backslash as"));
  }

  @ParameterizedTest
  @MethodSource
  void refusedFiles(String options, String file, int line, String cause) {
    Ended ended = check(file, options);

    assertThat(ended.err())
        .startsWith("synod: standard input: line " + line + ": ")
        .contains(cause, "nothing was written")
        .hasLineCount(1);
    assertThat(ended.exitCode()).isOne();
    assertThat(ended.out()).isEmpty();
  }

  @Test
  void cellsAreStoredAsSaved() {
    assertThat(rows(check("key,value\n a , 007 \n'=b,\"x\r\n\"\"y\"\"\"\nc,\n", "csv --prefix p/")))
        .containsExactly("p/ a \t 007 ", "p/'=b\tx\\r\\n\"y\"", "p/c\t");
  }

  @Test
  void quotesInPropertiesAreKeptAndMentionedOnce() {
    Ended ended = check("a=1\nb=\"2\"\nc=\"3\"\n", "properties");

    assertThat(rows(ended)).containsExactly("a\t1", "b\t\"2\"", "c\t\"3\"");
    assertThat(ended.err()).contains("line 2: in properties, quotes are part").hasLineCount(1);
  }

  @Test
  void otherJsonValuesAreStoredAsTheirText() {
    String file =
        "{\"a\": 1.10, \"b\": null, \"c\": {\"d\": [1E+400, -0, true, \"e\"], \"f\": {}}}";

    assertThat(rows(check(file, "json")))
        .containsExactly("a\t1.10", "b\tnull", "c\t{\"d\":[1E+400,-0,true,\"e\"],\"f\":{}}");
  }

  @Test
  void anObjectOfSeveralLinesMayHaveTheKeysKeyAndValue() {
    assertThat(rows(check("{\n\"key\": 1,\n\"value\": 2\n}", "json")))
        .containsExactly("key\t1", "value\t2");
  }

  @Test
  void anEncodingIsNeverGuessed() {
    byte[] latin = ("key,value\r\n" + "a,1\r\n".repeat(30_000) + "b,é\r\n").getBytes(ISO_8859_1);
    byte[] wide = "\uFEFFkey\tvalue\r\nb\té\r\n".getBytes(UTF_16LE);

    assertThat(check(latin, "csv").err()).contains("line 30002: ", "--charset windows-1252");
    assertThat(check(wide, "csv").err()).contains("line 1: ", "--charset UTF-16");
    assertThat(rows(check(latin, "csv --charset windows-1252"))).containsExactly("a\t1", "b\té");
    assertThat(rows(check(wide, "csv --charset UTF-16"))).containsExactly("b\té");
  }

  @Test
  void anOpenQuoteDoesNotFillTheHeap() {
    String file = "key,value\na,\"" + "x".repeat((int) CsvRows.ROW_CHARACTERS_MAX + 100_000);

    assertThat(check(file, "csv").err()).contains("line 2: the row has more than");
  }

  @Test
  void withACertificateKeyIsItsPrivateKey() {
    assertThat(rows(check("id,v\na,1\n", "csv --cert c.crt --key c.key --key-column id")))
        .containsExactly("a\t1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "xlsx | --format: csv, tsv",
        "csv --charset klingon | no encoding named klingon",
        "csv --header --no-header | not both",
        "csv --no-header --key id | columns have numbers",
        "csv --delimiter ab | one character",
        "json --header | only to csv and tsv",
        "properties --value 2 | do not apply"
      })
  void anOptionIsUsedOrRefused(String options, String message) {
    Ended ended = check("", options);

    assertThat(ended.exitCode()).isEqualTo(2);
    assertThat(ended.err()).contains(message);
  }
}
