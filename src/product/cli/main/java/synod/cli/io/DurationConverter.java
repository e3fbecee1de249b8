package synod.cli.io;

import java.time.Duration;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;
import synod.platform.text.Durations;

/** Accepts a positive whole number with one unit, such as {@code 500ms} or {@code 5m}. */
public final class DurationConverter implements ITypeConverter<Duration> {
  private static final Pattern FORM = Pattern.compile("\\d{1,9}(ms|s|m|h)");

  @Override
  public Duration convert(String text) {
    return Durations.parse(text)
        .filter(duration -> FORM.matcher(text).matches() && !duration.isZero())
        .orElseThrow(
            () ->
                new TypeConversionException(
                    "'"
                        + text
                        + "' is not a positive duration with a unit, such as 500ms, 2s or 5m"));
  }
}
