package synod.benchmarks.feature;

import java.util.Locale;

/** The interfaces of Synod, each of which is compared with the closest interface of etcd. */
public enum Via {
  GRPC,
  JSON,
  /** Compared with etcd's JSON. */
  V1,
  /** Compared with jetcd. */
  JAVA,
  /** Compared with etcdctl. */
  COMMANDS,
  /** The client of a replica in this JVM. Compared with jetcd, which is remote. */
  EMBEDDED;

  /** The name on the command line and in the results. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
