package synod.node.config;

import java.util.List;

/** Thrown for an invalid configuration. Lists all problems, not only the first. */
public final class ConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient List<String> problems;

  /**
   * @param problems at least one message, each naming the setting or file
   */
  public ConfigurationException(List<String> problems) {
    super(String.join("; ", problems));
    this.problems = List.copyOf(problems);
  }

  /** Returns one message per problem, each naming the setting or file. */
  public List<String> problems() {
    return problems;
  }
}
