package synod.node.config;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Thrown for an invalid configuration. Lists all problems, not only the first. */
public final class ConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient List<ConfigProblem> details;

  /**
   * @param problems at least one message, each naming the setting or file
   */
  public ConfigurationException(List<String> problems) {
    this(problems.stream().map(ConfigProblem::of).toArray(ConfigProblem[]::new));
  }

  ConfigurationException(ConfigProblem... problems) {
    super(Stream.of(problems).map(ConfigProblem::message).collect(Collectors.joining("; ")));
    details = List.of(problems);
  }

  /** Returns one message per problem, each naming the setting or file. */
  public List<String> problems() {
    return details.stream().map(ConfigProblem::message).toList();
  }

  public List<ConfigProblem> details() {
    return details;
  }
}
