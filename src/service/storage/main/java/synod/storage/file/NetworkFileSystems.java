package synod.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes data that lives on a file server, which the replicas may then have in common. */
public final class NetworkFileSystems {
  private static final Pattern TYPES =
      Pattern.compile("nfs4?|cifs|smb3|smbfs|afs|lustre|ceph|fuse\\.(sshfs|glusterfs)");

  private NetworkFileSystems() {}

  /** Returns a warning for a directory on a network file system; empty if it is not known to be. */
  public static Optional<String> warning(Path directory) {
    try {
      return warning(directory, Files.getFileStore(directory).type());
    } catch (IOException noMountTable) {
      return Optional.empty();
    }
  }

  static Optional<String> warning(Path directory, String type) {
    if (!TYPES.matcher(type).matches()) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "data directory %s is on a network file system (%s). Every write waits for the file server,"
                + " and replicas on one server fail together. For data that matters, use a local"
                + " disk; see \"Shared homes and hosts\" in docs/operate/deployment.md",
            directory,
            type));
  }
}
