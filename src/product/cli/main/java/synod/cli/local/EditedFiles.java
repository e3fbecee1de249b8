package synod.cli.local;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.cli.io.CommandFailedException;
import synod.membership.Member;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;

/**
 * What a user has changed in the configuration files of the source tree or package. A new local
 * cluster copies these changes, and then keeps its own files.
 */
public final class EditedFiles {
  private final ConfigFiles files;

  /**
   * @param home see {@link ConfigFiles#home}
   */
  public EditedFiles(@Nullable Path home) {
    files = new ConfigFiles(null, null, Map.of(), home);
  }

  /**
   * Returns the resolved content of the cluster file, if it has been changed and no option replaces
   * it.
   *
   * @throws CommandFailedException if the file lists other machines
   */
  Optional<String> members(boolean isReplaced, Consumer<String> say) {
    Path file = files.membersFile().orElse(null);
    if (file == null
        || isReplaced
        || files.loadCluster().equals(ConfigFiles.DEFAULT.loadCluster())) {
      return Optional.empty();
    }
    for (Member node : ConfigReader.nodes(files.loadCluster())) {
      if (!OwnNodes.isOnLoopback(node)) {
        throw new CommandFailedException(
            "%s lists %s at %s, but a local cluster runs on loopback addresses. To start one without that file, pass --nodes"
                .formatted(file, node.name(), node.host()));
      }
    }
    say.accept("the new cluster gets the nodes and ports of " + file);
    // A copy of the text would not find the files that the original includes.
    ConfigRenderOptions hocon =
        ConfigRenderOptions.defaults().setOriginComments(false).setJson(false);
    return Optional.of(files.loadCluster().root().render(hocon));
  }

  /** Returns the settings that differ from the defaults, one on each line. */
  String settings(Consumer<String> say) {
    Path file = files.settingsFile().orElse(null);
    if (file == null) {
      return "";
    }
    Config edited = new ConfigFiles(file, null, Map.of()).load();
    Set<Map.Entry<String, ConfigValue>> defaults = ConfigFiles.DEFAULT.load().entrySet();
    String changes =
        edited.entrySet().stream()
            .filter(setting -> !defaults.contains(setting))
            .map(
                setting ->
                    setting.getKey()
                        + " = "
                        + setting.getValue().render(ConfigRenderOptions.concise())
                        + "\n")
            .sorted()
            .collect(Collectors.joining());
    if (!changes.isEmpty()) {
      // A mistake must be reported before it is copied, and with the line that the user has edited.
      ConfigReader.read(
          edited,
          ConfigReader.nodes(edited).get(0).name(),
          warning -> say.accept(warning.message()));
      say.accept(
          "the new cluster gets the changed settings of "
              + file
              + ", but keeps its data in its own directory");
    }
    return changes;
  }

  /** Reports each file that was edited after an existing cluster had got its own. */
  public void reportUnused(LocalFiles own, Consumer<String> say) {
    for (Path file :
        Stream.concat(files.membersFile().stream(), files.settingsFile().stream()).toList()) {
      Path kept = own.directory().resolve(file.getFileName());
      if (file.toFile().lastModified() > kept.toFile().lastModified()) {
        say.accept(
            "%s has changed, but this cluster keeps %s. Edit that file, or start over as an empty cluster: stop this one, and use another --dir than %s"
                .formatted(file, kept, own.directory()));
      }
    }
  }
}
