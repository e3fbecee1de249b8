package synod.paxos.simple;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.Message;

/** Checks random calls to {@link Acceptor} against the handout, {@code docs/learn/lab.md}. */
class AcceptorPropertyTest {
  @Test
  void randomCallsKeepEveryRule() {
    RandomCalls.check(AcceptorPropertyTest::generate);
  }

  private static RandomCalls<Run> generate(Inputs in) {
    List<Consumer<Run>> calls = new ArrayList<>();
    for (int i = 0; i < in.size(); i++) {
      // Ballots tend to rise, because otherwise nearly every request would be rejected.
      Ballot rising = in.ballots().get(i * in.ballots().size() / in.size());
      Ballot ballot = in.chance(70) ? Fixtures.copy(rising) : in.ballot();
      Entry vote = in.vote(in.slot(), ballot);
      int percent = in.below(100);
      if (percent < 35) {
        long from = in.chance(20) ? 1 : vote.slot();
        calls.add(run -> run.prepare(new Message.Prepare(ballot, from)));
      } else if (percent < 90) {
        calls.add(run -> run.accept(vote));
      } else if (percent < 95) {
        byte[] other = in.valueOtherThan(vote.value());
        calls.add(run -> run.contradict(vote, other));
      } else {
        calls.add(Run::restart);
      }
    }
    Ballot promised = in.chance(80) ? Ballot.NONE : in.ballot();
    int partSize = in.chance(70) ? Integer.MAX_VALUE : 1 + in.below(3);
    long trimmedBelow = in.chance(70) ? 1 : in.firstSlot();
    return new RandomCalls<>(
        trace -> new Run(trace, promised, new PartialVotes(partSize, trimmedBelow)), calls);
  }

  /** Reports a long log in parts, as a real node does. */
  private static final class PartialVotes extends MemoryVotes {
    private final int partSize;
    private final long trimmedBelow;

    PartialVotes(int partSize, long trimmedBelow) {
      this.partSize = partSize;
      this.trimmedBelow = trimmedBelow;
    }

    List<Entry> all() {
      return super.from(Long.MIN_VALUE).entries();
    }

    @Override
    public Message.VoteReport from(long slot) {
      List<Entry> rest = super.from(slot).entries();
      return rest.size() > partSize
          ? new Message.VoteReport(
              slot, rest.subList(0, partSize), rest.get(partSize).slot(), trimmedBelow)
          : new Message.VoteReport(slot, rest, 0, trimmedBelow);
    }
  }

  private static final class Run {
    private final Trace trace;
    private final PartialVotes votes;
    private final TreeMap<Long, Entry> cast = new TreeMap<>();
    private Ballot promised;
    private Acceptor acceptor;

    Run(Trace trace, Ballot promised, PartialVotes votes) {
      this.trace = trace;
      this.promised = promised;
      this.votes = votes;
      restart();
    }

    void restart() {
      trace.call("new Acceptor(%s, votes)", promised);
      acceptor = new Acceptor(Fixtures.copy(promised), votes);
    }

    void prepare(Message.Prepare request) {
      Ballot ballot = request.ballot();
      trace.call("prepare(%s)", request);
      Acceptor.Response response = acceptor.prepare(request);
      if (ballot.isBelow(promised)) {
        expectRejection(response, ballot);
        return;
      }
      Message.Promise whole = new Message.Promise(ballot, votes.from(request.from()));
      // §2.2: The paper's acceptor reports only the votes below the requested ballot.
      List<Entry> lower =
          whole.entries().stream().filter(vote -> vote.ballot().isBelow(ballot)).toList();
      Message.Promise papers =
          new Message.Promise(ballot, whole.from(), lower, whole.next(), whole.trimmedBelow());
      if (!papers.equals(response.reply())) {
        trace.expect(
            "the reply",
            response.reply(),
            whole,
            "A ballot that is not below the promise gets a promise with the report of votes.from.");
      }
      expectChanges(response, promise(ballot));
    }

    void accept(Entry vote) {
      Ballot ballot = vote.ballot();
      Acceptor.Response response = acceptor.accept(request(vote, vote.value()));
      if (ballot.isBelow(promised)) {
        expectRejection(response, ballot);
        return;
      }
      trace.expect(
          "the reply",
          response.reply(),
          new Message.Accepted(ballot, vote.slot()),
          "A proposal that is not below the promise is accepted.");
      List<DurableRecord> records = promise(ballot);
      if (!vote.equals(cast.put(vote.slot(), vote))) {
        records.add(new DurableRecord.Accepted(vote));
      }
      expectChanges(response, records);
    }

    void contradict(Entry vote, byte[] other) {
      if (vote.equals(cast.get(vote.slot())) && vote.ballot().equals(promised)) {
        trace.expectStop(
            () -> acceptor.accept(request(vote, other)),
            "Stop if a vote contradicts a stored vote, as isDuplicate does.");
      }
    }

    private Message.Accept request(Entry vote, byte[] value) {
      Message.Accept request = new Message.Accept(vote.ballot(), vote.slot(), value.clone());
      trace.call("accept(%s)", request);
      return request;
    }

    private List<DurableRecord> promise(Ballot ballot) {
      List<DurableRecord> records = new ArrayList<>();
      if (ballot.isAbove(promised)) {
        promised = ballot;
        records.add(new DurableRecord.Promised(ballot));
      }
      return records;
    }

    private void expectRejection(Acceptor.Response response, Ballot ballot) {
      trace.expect(
          "the reply",
          response.reply(),
          new Message.Rejected(ballot, promised),
          "A ballot below the promise is rejected.");
      expectChanges(response, List.of());
    }

    private void expectChanges(Acceptor.Response response, List<DurableRecord> records) {
      trace.expect(
          "promised()",
          acceptor.promised(),
          promised,
          "The promise is the highest ballot that was promised or voted for.");
      trace.expect(
          "the content of votes",
          votes.all(),
          List.copyOf(cast.values()),
          "The acceptor remembers its latest vote in each slot.");
      trace.expect(
          "the list of records",
          response.records(),
          records,
          "Return a record for each change and for nothing else, and a promise before a vote.");
    }
  }
}
