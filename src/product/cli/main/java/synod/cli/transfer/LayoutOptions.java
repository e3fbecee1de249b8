package synod.cli.transfer;

import java.nio.charset.Charset;
import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import synod.cli.io.UsageException;
import synod.cli.transfer.format.Format;
import synod.cli.transfer.format.ReadSettings;

/** The options that say where a file has its keys and values. */
final class LayoutOptions {
  /**
   * All commands take a certificate's private key as {@code --key}, but only with a certificate.
   */
  static final class KeyMeansColumn implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli passes the arguments as a Stack.
    public boolean preprocess(
        Stack<String> words, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
      if (words.stream().noneMatch(word -> word.matches("--cert(=.*)?"))) {
        words.replaceAll(word -> word.replaceFirst("^--key(?=$|=)", "--key-column"));
      }
      return false;
    }
  }

  @Option(
      names = "--key-column",
      paramLabel = "COLUMN",
      description =
          "The name or number of the keys' column, or the name of their JSON field (key). Without --cert, --key means the same.")
  private @Nullable String key;

  @Option(
      names = {"--value", "--value-column"},
      paramLabel = "COLUMN",
      description = "The same for the values (value).")
  private @Nullable String value;

  @Option(names = "--header", description = "The table has a header, with any names.")
  private boolean header;

  @Option(names = "--no-header", description = "Every row of the table is data.")
  private boolean noHeader;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description = "The character between cells, or tab (a comma, a semicolon or a tab).")
  private @Nullable String delimiter;

  @Option(
      names = "--charset",
      paramLabel = "NAME",
      description = "The file's encoding, such as windows-1252 or UTF-16 (UTF-8).")
  private String charset = "UTF-8";

  /**
   * @throws UsageException if an option is invalid, or does not apply to the format
   */
  ReadSettings settings(Format format) {
    Boolean hasHeader = header || noHeader ? Boolean.valueOf(header) : null;
    ReadSettings settings = new ReadSettings(charset(), key, value, hasHeader, delimiter());
    if (header && noHeader) {
      throw new UsageException("give --header or --no-header, and not both");
    } else if (!format.isTable() && (hasHeader != null || delimiter != null)) {
      throw new UsageException("--header, --no-header and --delimiter apply only to csv and tsv");
    } else if (format == Format.PROPERTIES && settings.choosesAny()) {
      throw new UsageException("--key and --value do not apply to properties");
    } else if (noHeader && !settings.names().isEmpty()) {
      throw new UsageException("without a header, columns have numbers, as in --key 1 --value 2");
    }
    return settings;
  }

  private Charset charset() {
    try {
      return Charset.forName(charset);
    } catch (IllegalArgumentException e) {
      throw new UsageException("--charset: Java has no encoding named " + charset);
    }
  }

  private @Nullable Character delimiter() {
    if (delimiter == null) {
      return null;
    } else if (delimiter.matches("tab|\\\\t")) {
      return '\t';
    } else if (delimiter.length() != 1 || "\"\r\n".contains(delimiter)) {
      throw new UsageException("--delimiter: tab, or one character other than a quote");
    }
    return delimiter.charAt(0);
  }
}
