package synod.cli.transfer.format;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one JSON object whose fields are the keys, or <em>records</em> such as {@code {"key": "a",
 * "value": "b"}}, which are on lines of their own or in an array. A value that is not a string
 * becomes its JSON text, without blanks and with the digits of the file.
 */
final class JsonReader {
  /** The end of the name of a field that has Base64, as in {@code key64}. */
  static final String BASE64 = "64";

  private static final int NAMES_MAX = 100;

  /** {@link TextSource} limits the sizes. The parser must not remember a million keys as names. */
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private final TextSource text;
  private final ReadSettings settings;
  private final Consumer<Row> rows;
  private final JsonParser parser;
  private final Set<String> unused = new LinkedHashSet<>();

  /** The line on which the current row begins. */
  private long line = 1;

  JsonReader(TextSource text, ReadSettings settings, Consumer<Row> rows) throws IOException {
    this.text = text;
    this.settings = settings;
    this.rows = rows;
    parser = FACTORY.createParser(text);
  }

  void read(boolean isLines, Consumer<String> notes) throws IOException {
    try (parser) {
      if (parser.nextToken() == JsonToken.START_ARRAY) {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          readRecord();
        }
      } else if (isLines) {
        for (; parser.currentToken() != null; parser.nextToken()) {
          readRecord();
        }
      } else {
        readObject();
      }
      if (parser.nextToken() != null) {
        beginRow();
        throw bad("more JSON follows the end. If each line is an object, give --format jsonl");
      }
    } catch (JsonProcessingException e) {
      // The library's advice, such as a feature to enable, is for programmers.
      String problem =
          e.getOriginalMessage().split("(?i):? enable `| \\((for |start marker|not recognized)")[0];
      throw new BadInputException(
          e.getLocation() == null ? line : e.getLocation().getLineNr(),
          "the text is not valid JSON. " + problem.strip());
    }
    if (!unused.isEmpty()) {
      notes.accept("these fields are left out: " + Excerpt.quoted(unused));
    }
  }

  private void readObject() throws IOException {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw bad("expected a JSON object, as in {\"a\": \"b\"}");
    } else if (settings.choosesAny()) {
      throw bad(
          "the fields of one object are the keys, so --key and --value do not apply. If each line is an object, give --format jsonl");
    }
    long firstLine = parser.currentTokenLocation().getLineNr();
    List<String> names = new ArrayList<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      beginRow();
      if (names.size() <= 2) {
        names.add(parser.currentName());
      }
      byte[] key = Row.utf8(line, parser.currentName());
      parser.nextToken();
      rows.accept(new Row(line, key, value()));
    }
    // The default export of one key is such a line, whereas the format json has a line per key.
    if (line == firstLine
        && names.size() == 2
        && new Field(ReadSettings.KEY).isNamed(names.getFirst())
        && new Field(ReadSettings.VALUE).isNamed(names.getLast())) {
      throw bad(
          "it is unclear whether the object is one key with its value, or two keys. If it is one, give --format jsonl. If it is two, put each on a line of its own");
    }
  }

  private void readRecord() throws IOException {
    beginRow();
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw bad("expected an object, as in {\"key\": \"a\", \"value\": \"b\"}");
    }
    Field key = new Field(requireNonNullElse(settings.key(), ReadSettings.KEY));
    Field value = new Field(requireNonNullElse(settings.value(), ReadSettings.VALUE));
    List<String> names = new ArrayList<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      JsonToken token = parser.nextToken();
      if (key.isNamed(name)) {
        if (token.isStructStart() || token == JsonToken.VALUE_NULL) {
          throw bad("the key is not a string or a number");
        }
        key.read(name);
      } else if (value.isNamed(name)) {
        value.read(name);
      } else {
        parser.skipChildren();
        if (unused.size() < NAMES_MAX) {
          unused.add(name);
        }
      }
      if (names.size() < NAMES_MAX) {
        names.add(name);
      }
    }
    rows.accept(new Row(line, key.require(names), value.require(names)));
  }

  /** The key or the value of a record, as text, as Base64, or in both forms. */
  private final class Field {
    private final String name;
    private byte @Nullable [] bytes;

    Field(String name) {
      this.name = name;
    }

    boolean isNamed(String found) {
      return Cells.isNamed(found, name) || Cells.isNamed(found, name + BASE64);
    }

    void read(String found) throws IOException {
      boolean isText = Cells.isNamed(found, name);
      if (!isText && parser.currentToken() != JsonToken.VALUE_STRING) {
        throw bad(Excerpt.quoted(found) + " is not a string of Base64");
      }
      byte[] read = isText ? value() : parser.getBinaryValue();
      if (bytes != null && !Arrays.equals(bytes, read)) {
        throw bad("the object has two different fields for " + Excerpt.quoted(name));
      }
      bytes = read;
    }

    byte[] require(List<String> names) {
      if (bytes == null) {
        throw bad(
            "the object has no field %s. Its fields are [%s]. Choose two with --key and --value"
                .formatted(Excerpt.quoted(name), Excerpt.quoted(names)));
      }
      return bytes;
    }
  }

  /** Reads the value that begins with the current token. */
  private byte[] value() throws IOException {
    if (parser.currentToken().isScalarValue()) {
      return Row.utf8(line, parser.getText());
    }
    StringWriter copy = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(copy)) {
      do {
        if (parser.currentToken().isNumeric()) {
          json.writeNumber(parser.getText());
        } else {
          json.copyCurrentEvent(parser);
        }
      } while (!json.getOutputContext().inRoot() && parser.nextToken() != null);
    }
    return Row.utf8(line, copy.toString());
  }

  private void beginRow() {
    line = parser.currentTokenLocation().getLineNr();
    text.beginRow(line);
  }

  private BadInputException bad(String problem) {
    return new BadInputException(line, problem);
  }
}
