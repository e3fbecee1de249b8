package synod.spring.diagnostics;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/** Reports a misspelled {@code synod.*} property, which Boot would only call "left unbound". */
@Order(0)
final class UnknownPropertyAnalyzer
    extends AbstractFailureAnalyzer<UnboundConfigurationPropertiesException> {
  private static final ConfigurationPropertyName SYNOD = ConfigurationPropertyName.of("synod");

  @Override
  protected @Nullable FailureAnalysis analyze(
      Throwable failure, UnboundConfigurationPropertiesException cause) {
    List<String> lines =
        cause.getUnboundProperties().stream()
            .filter(property -> SYNOD.isAncestorOf(property.getName()))
            .map(UnknownPropertyAnalyzer::describe)
            .toList();
    return lines.isEmpty()
        ? null
        : new FailureAnalysis(
            String.join(System.lineSeparator(), lines),
            "Correct the name, or remove the property. Synod's docs/develop/spring.md lists all properties.",
            cause);
  }

  private static String describe(ConfigurationProperty property) {
    String origin = property.getOrigin() == null ? "" : " (" + property.getOrigin() + ")";
    return "Synod has no property " + property.getName() + origin + ".";
  }
}
