package synod.node.config;

import java.util.List;

/** An invalid configuration. Lists all of its problems, not only the first. */
public final class ConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient List<String> problems;

  /**
   * @param problems one sentence each, naming the setting or the file; at least one
   */
  public ConfigurationException(List<String> problems) {
    super(String.join("; ", problems));
    this.problems = List.copyOf(problems);
  }

  /** One sentence each, naming the setting or the file. */
  public List<String> problems() {
    return problems;
  }
}
