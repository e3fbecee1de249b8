package synod.simulation.explore.world;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;

/**
 * Assigns ids to the distinct messages, values and votes found so far. Every message belongs to a
 * ballot, and every ballot belongs to a proposer, so the proposer that sends or receives a message
 * can be derived from the message.
 */
public final class Messages {
  /** An upper bound on the number of rounds per epoch in any world. */
  public static final int ROUNDS = 32;

  private final Map<ByteBuffer, Integer> numbers = new HashMap<>();
  private final List<Message> messages = new ArrayList<>();
  private int[] ranks = new int[1 << 10];

  private final Map<ByteBuffer, Integer> values = new HashMap<>();
  private final List<byte[]> valuesByNumber = new ArrayList<>();
  private final Map<Vote, Integer> voteNumbers = new HashMap<>();
  private final List<Vote> votes = new ArrayList<>();

  /** An acceptor's vote for a value, given by its id, at a slot and ballot. */
  public record Vote(int slot, int rank, int value) {
    public boolean isRivalOf(Vote other) {
      return slot == other.slot && rank == other.rank && value != other.value;
    }
  }

  Messages() {
    value(Entry.NO_OP);
  }

  /** Returns a ballot's rank: an integer that sorts in the same order as the ballot. */
  public static int rank(Ballot ballot) {
    int round = (int) (ballot.epoch() * ROUNDS + ballot.round());
    return round * 2 + World.PROPOSERS.indexOf(ballot.proposer());
  }

  public static int epoch(int rank) {
    return rank / 2 / ROUNDS;
  }

  int number(Message message) {
    ByteBuffer key = ByteBuffer.wrap(Encoder.encode(0, message));
    Integer known = numbers.get(key);
    if (known != null) {
      return known;
    }
    int number = messages.size();
    if (number == ranks.length) {
      ranks = Arrays.copyOf(ranks, 2 * number);
    }
    ranks[number] = rank(ballot(message));
    messages.add(message);
    numbers.put(key, number);
    return number;
  }

  public Message message(int number) {
    return messages.get(number);
  }

  /** The rank of a message's ballot. */
  public int rank(int message) {
    return ranks[message];
  }

  /** Returns the proposer that sends or receives a message. */
  int proposer(int message) {
    return ranks[message] & 1;
  }

  /** Returns the id of a value. Ids start at 1. */
  int value(byte[] value) {
    return values.computeIfAbsent(
        ByteBuffer.wrap(value),
        any -> {
          valuesByNumber.add(value);
          return valuesByNumber.size();
        });
  }

  public byte[] valueOf(int number) {
    return valuesByNumber.get(number - 1);
  }

  int vote(Entry entry) {
    Vote vote = new Vote((int) entry.slot(), rank(entry.ballot()), value(entry.value()));
    return voteNumbers.computeIfAbsent(
        vote,
        any -> {
          votes.add(vote);
          return votes.size() - 1;
        });
  }

  public Vote voteOf(int number) {
    return votes.get(number);
  }

  public static Ballot ballot(Message message) {
    if (message instanceof Message.Prepare prepare) {
      return prepare.ballot();
    } else if (message instanceof Message.Promise promise) {
      return promise.ballot();
    } else if (message instanceof Message.Accept accept) {
      return accept.ballot();
    } else if (message instanceof Message.Accepted accepted) {
      return accepted.ballot();
    } else if (message instanceof Message.Rejected rejected) {
      return rejected.ballot();
    }
    throw new IllegalArgumentException("not in this world: " + message);
  }

  /** Names a command after the ballot and slot of its first proposal. */
  public static String describe(byte[] value) {
    if (value.length == 0) {
      return "no-op";
    }
    int round = value[0] / 2 % ROUNDS;
    String epoch = epoch(value[0]) > 0 ? "1:" : "";
    String ballot = epoch + round + "." + World.PROPOSERS.get(value[0] % 2);
    String change = World.endsEpoch(value, 0) ? "change " : "";
    return "\"" + change + ballot + "'".repeat(value[2]) + " slot " + value[1] + "\"";
  }
}
