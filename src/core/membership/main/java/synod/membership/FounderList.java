package synod.membership;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.paxos.Quorums;

/**
 * The acceptors with which a node's configuration would form a new cluster if all of them had lost
 * their disks. That start has the same inputs as a first start, so nothing can prevent it then. A
 * cluster must therefore not grow to a size at which these acceptors are a minority.
 *
 * @param names empty if the node only joins a running cluster
 * @param isFixed whether the configuration is etcd's flags, which tools such as kubeadm never
 *     update, so that the cluster grows nevertheless
 */
public record FounderList(List<String> names, boolean isFixed) {
  /** The list of a node that forms no cluster. */
  public static final FounderList NONE = new FounderList(List.of(), false);

  public FounderList {
    names = List.copyOf(names);
  }

  static FounderList of(MembershipSettings settings) {
    Quorums quorums = settings.initialQuorums();
    return quorums == null
        ? NONE
        : new FounderList(List.copyOf(quorums.acceptors()), settings.awaitsListed());
  }

  /**
   * Returns the lists of the members that would form a second cluster after the loss of their
   * disks, although they are fewer than a majority of the given number of voters.
   *
   * @param lists the lists of the members that answer, by name
   */
  public static List<FounderList> outgrown(int voters, Map<String, FounderList> lists) {
    return lists.values().stream()
        .filter(list -> !list.names.isEmpty() && 2 * list.names.size() <= voters)
        .filter(list -> list.isSharedBy(lists))
        .distinct()
        .toList();
  }

  /** Returns the members whose lists keep the cluster from growing to a number of voters. */
  static Optional<List<String>> blocking(int voters, Map<String, FounderList> lists) {
    return outgrown(voters, lists).stream()
        .filter(list -> !list.isFixed)
        .map(FounderList::names)
        .findFirst();
  }

  /** A silent node may have the same list. */
  private boolean isSharedBy(Map<String, FounderList> lists) {
    return names.stream().allMatch(name -> lists.getOrDefault(name, this).names.equals(names));
  }

  void write(ByteWriter to) {
    to.list(names, ByteWriter::string).bool(isFixed);
  }

  static FounderList read(ByteReader from) {
    return new FounderList(from.list(ByteReader::string), from.bool());
  }
}
