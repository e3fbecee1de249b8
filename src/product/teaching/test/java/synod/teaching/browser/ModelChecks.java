package synod.teaching.browser;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests what the page's model concludes from given events. */
abstract class ModelChecks extends LivePageFixture {

  @Test
  void aLeaderAndAnOutageKeepTheirBarsThroughAnyNumberOfEvents() {
    String bars =
        withModel(
            """
            const shown = () => model.barsOf(model.news, 9).filter(({ to }) => to === 9).map(({ label, from }) => `${label} from ${from}`).join();
            take('elected', 'n1', { ballot: '4.n1' });
            take('role-stopped', 'n3', { role: 'learner' });
            for (let turn = 0; turn < 400; turn++) {
              take('role-stopped', 'n2', { role: 'acceptor' });
              take('role-up', 'n2', { role: 'acceptor' });
            }
            const kept = shown();
            take('status', 'n2', { atMicros: 5000, status: { ...status, node: 'n2', leading: true, leader: { epoch: 0, round: 5, proposer: 'n2' } } });
            return `${kept}; ${shown()}`;
            """);

    assertThat(bars)
        .isEqualTo(
            "n1 at 4.n1 from 0.001,learner down from 0.002; learner down from 0.002,n2 at 5.n2 from 5");
  }

  @Test
  void onlyTheLeadersLoadIsCalledLoadAndARestartIsNoJoin() {
    String shown =
        withModel(
            """
            const { words } = await import('/page/timeline.js');
            take('status', 'n1', { status: { ...status, node: 'n1', leading: true } });
            const intervals = [['n2', 0], ['n1', 30], ['n1', 150], ['n2', 0], ['n1', 0]].map(([node, chosen]) => {
              take('rates', node, { chosen, millis: 1000, sampleInterval: 16 });
              return model.sampleInterval;
            });
            return `${intervals}; ${words({ kind: 'formed', node: 'n2' })}`;
            """);

    assertThat(shown).isEqualTo("1,1,16,16,1; n2 has started as a member of the cluster");
  }

  @Test
  void keepWritingRotatesThroughFiveKeysWithOneWriteInFlight() {
    String written =
        withModel(
            """
            const { Writer } = await import('/page/writer.js');
            const { Refusal } = await import('/page/api.js');
            const log = [];
            const request = async (method, path) => {
              log.push(path.match(/slow.\\d/)[0]);
              const code = [503, 503, 0, 0, 0, 403][writer.count - 1];
              if (code) {
                throw new Refusal(code, { type: 'urn:synod:' });
              }
              return new Response();
            };
            const writer = new Writer({ request }, () => {}, (text) => log.push(text));
            await writer.refresh();
            log.push('on');
            writer.turn(true);
            for (let turn = 0; turn < 8; turn++) {
              writer.writeAt = 0;
              await Promise.all([writer.refresh(), writer.refresh()]);
            }
            return log.join('\\n');
            """);

    assertThat(written.lines())
        .containsExactly(
            "on",
            "slow/1",
            "The write was refused: status 503",
            "slow/2",
            "slow/3",
            "slow/4",
            "slow/5",
            "slow/1",
            "Keep writing is off. The write was refused: status 403");
  }

  @Test
  void aBriefSilenceDoesNotTakeTheLabelOfAStoppedRole() {
    String labels =
        withModel(
            """
            const { Timeline } = await import('/page/timeline.js');
            model.configure(status);
            const now = Date.now();
            model.news = [['role-stopped', 5000], ['silent', 4900], ['heard', 4800]]
              .map(([kind, ago]) => ({ kind, node: 'n2', role: 'proposer', at: now - ago }));
            new Timeline(model).drawPicture(now);
            const parts = [...document.querySelectorAll('#timeline :is(rect, text)')];
            const collide = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
            const isFree = (part) => parts.every((other) => other === part || !collide(part.getBoundingClientRect(), other.getBoundingClientRect()));
            return parts.filter((part) => part.matches('rect + text') && isFree(part)).map((part) => part.textContent).join();
            """);

    assertThat(labels).isEqualTo("proposer down,no report");
  }

  @Test
  void anExceptionOfThePageDoesNotEndTheStream() {
    String errors =
        withModel(
            """
            const { Stream } = await import('/page/stream.js');
            const errors = [];
            window.reportError = (error) => errors.push(error.message);
            new Stream(null, (event) => { throw new Error(event); }).take('data: 1\\n\\ndata: 2\\n\\n');
            return errors.join();
            """);

    assertThat(errors).isEqualTo("1,2");
  }

  @Test
  void slowMotionAsksEveryAcceptorNamesTheStoppedOneAndNotifiesEveryLearner() {
    String steps =
        withModel(
            """
            const ballot = `${status.config.epoch}:2.n3`;
            take('role-stopped', 'n1', { role: 'acceptor' });
            take('elected', 'n3', { ballot, promisedBy: ['n2', 'n3'], fromSlot: 7, recoverUpTo: 6 });
            take('chosen', 'n3', { slot: 7, ballot, acceptedBy: ['n2', 'n3'], micros: 1 });
            take('role-up', 'n1', { role: 'acceptor' });
            // Earlier events reach a new page before the configuration does.
            model.configure(status);
            const { stepsOf } = await import('/page/sequence.js');
            return stepsOf(model, model.slot(7)).filter(({ kind }) => kind !== 'answer').map(({ label, to }) => `${label} ${to}`).join('; ');
            """);

    assertThat(steps)
        .isEqualTo("prepare n1,n2,n3; down n1; accept n1,n2,n3; down n1; chosen n1,n2,n3");
  }

  @Test
  void slowMotionDrawsNoNoticeForASlotThatOnlyAFollowerHasLearned() {
    String step =
        withModel(
            """
            model.configure(status);
            take('accepted', 'n1', { slot: 7, ballot: '1.n1' });
            take('accepted', 'n2', { slot: 7, ballot: '1.n1' });
            take('applied', 'n2', { slot: 7 });
            const { stepsOf } = await import('/page/sequence.js');
            const { from, to, text } = stepsOf(model, model.slot(7)).find(({ kind }) => kind === 'chosen');
            return `${from} to [${to}]: ${text}`;
            """);

    assertThat(step).startsWith("n2 to []: ").endsWith("by counting the votes itself.");
  }

  @Test
  void aLateReportEndsTheSilenceOnTheTimeline() {
    String news =
        withModel(
            """
            take('status', 'n1', { status });
            take('silent', 'n1', { atMicros: 9 });
            take('status', 'n1', { status, atMicros: 5 });
            return model.news.map(({ kind }) => kind).join();
            """);

    assertThat(news).isEqualTo("silent,heard");
  }

  @Test
  void theCaptionDescribesTheLastVisibleSlot() {
    String caption =
        withModel(
            """
            model.configure(status);
            for (const [slot, writes] of [[7, 'PUT a'], [8, null]]) {
              take('accepted', 'n1', { slot, ballot: '1.n1', writes });
              take('chosen', 'n1', { slot, ballot: '1.n1', acceptedBy: ['n1', 'n3'], micros: 2000 });
            }
            const { Strip } = await import('/page/strip.js');
            new Strip(model, () => false).draw();
            return document.getElementById('latest').textContent;
            """);

    assertThat(caption).isEqualTo("n1 and n3 chose slot 7 in 2.0 ms.");
  }

  @Test
  void aMissedSlotStaysMissedWhenItsAcceptorFailsAgain() {
    String marks =
        withModel(
            """
            model.configure(status);
            const { Strip } = await import('/page/strip.js');
            for (const slot of [7, 8]) {
              take('role-stopped', 'n3', { role: 'acceptor' });
              take('chosen', 'n1', { slot, ballot: '1.n1', acceptedBy: ['n1', 'n2'], micros: 0 });
              if (slot === 7) {
                take('role-up', 'n3', { role: 'acceptor' });
              }
            }
            const strip = new Strip(model, () => false);
            strip.draw();
            return strip.cells.map((cell) => cell.marks[2].textContent).join();
            """);

    assertThat(marks).isEqualTo("missed,down");
  }

  @Test
  void aSilentLeaderLeadsUntilItsLastReportUnlessItTurnsOutToHaveLedOn() {
    String ends =
        withModel(
            """
            const end = () => model.barsOf(model.news, 99)[0].to;
            const report = (atMicros) => take('status', 'n1', { atMicros, status: { ...status, node: 'n1', leading: true, leader: { epoch: 0, round: 4, proposer: 'n1' } } });
            take('elected', 'n1', { ballot: '4.n1' });
            report(5000);
            take('silent', 'n1', { atMicros: 7000 });
            const first = end();
            report(8000);
            const second = end();
            take('silent', 'n1', { atMicros: 9000 });
            return [first, second, end()].join();
            """);

    assertThat(ends).isEqualTo("5,99,8");
  }

  @Test
  void anOpenSlotCountsItsVotesAndALateVoteIsAVote() {
    String shown =
        withModel(
            """
            model.configure(status);
            const { Strip } = await import('/page/strip.js');
            const strip = new Strip(model, () => false);
            take('accepted', 'n1', { slot: 7, ballot: '1.n1', writes: 'PUT a' });
            strip.draw();
            const open = document.getElementById('latest').textContent;
            take('chosen', 'n1', { slot: 7, ballot: '1.n1', acceptedBy: ['n1', 'n3'], micros: 2 });
            take('accepted', 'n2', { slot: 7, ballot: '1.n1', writes: 'PUT a' });
            strip.draw();
            return `${open} ${strip.cells[0].marks.map((mark) => mark.textContent)}`;
            """);

    assertThat(shown)
        .startsWith("Slot 7 is open, with 1 of 2 votes.")
        .endsWith(" voted,also voted,voted");
  }

  @Test
  void slowMotionShowsEachPromiseAndTheAcceptorInBothQuorums() {
    String steps =
        withModel(
            """
        take('accepted', 'n1', { slot: 7, ballot: '1.n1' });
        take('accepted', 'n2', { slot: 7, ballot: '1.n1' });
        take('chosen', 'n1', { slot: 7, ballot: '1.n1', acceptedBy: ['n1', 'n2'], micros: 2 });
        take('elected', 'n3', { ballot: '2.n3', promisedBy: ['n2', 'n3'], fromSlot: 7, recoverUpTo: 7 });
        take('accepted', 'n2', { slot: 7, ballot: '2.n3' });
        take('accepted', 'n3', { slot: 7, ballot: '2.n3' });
        take('chosen', 'n3', { slot: 7, ballot: '2.n3', acceptedBy: ['n2', 'n3'], micros: 2 });
        const { stepsOf } = await import('/page/sequence.js');
        return stepsOf(model, model.slot(7)).map((step) => step.text).join(' ');
        """);
    assertThat(steps)
        .contains(
            "n2 promises, and reports its vote for slot 7 at ballot 1.n1.",
            "n3 promises, and has no vote",
            "the old quorum (n1, n2), which chose slot 7, and the new one (n2, n3) share n2.",
            "proposes it again");
  }

  @Test
  void slowMotionDrawsAPrepareToTheAcceptorsOutsideTheQuorumToo() {
    String receivers =
        withModel(
            """
        model.config = { acceptors: ['n1', 'n2', 'n3'], nodes: [] };
        take('elected', 'n3', { ballot: '2.n3', promisedBy: ['n2', 'n3'], fromSlot: 7, recoverUpTo: 6 });
        take('accepted', 'n2', { slot: 7, ballot: '2.n3' });
        const { stepsOf } = await import('/page/sequence.js');
        return `${stepsOf(model, model.slot(7))[0].to}`;
        """);
    assertThat(receivers).isEqualTo("n1,n2,n3");
  }

  /** Step 7 is the only step of the tutorial that asks for key presses. */
  @Test
  void theTutorialsElectionOfFiveNodesTakesAtMostTenKeyPresses() {
    String presses =
        withModel(
            """
            const { Player } = await import('/page/player.js');
            const player = new (class extends Player { listen() {} })(true, () => {});
            player.addStatus(status);
            const add = (kind, nodes, rest) => nodes.forEach((node) => player.addEvent({ kind, node, atMicros: ++atMicros, ...rest }));
            const running = ['n2', 'n3', 'n4', 'n5'];
            add('status', ['n2'], { status });
            add('leader-missed', running);
            add('prepare', ['n2'], { ballot: '2.n2' });
            add('promised', running, { ballot: '2.n2' });
            add('elected', ['n2'], { ballot: '2.n2', promisedBy: running });
            for (let slot = 1; slot <= 8; slot++) {
              add('accepted', running, { slot, ballot: '2.n2' });
            }
            player.goLive();
            player.rewindToElection();
            const first = player.step.kind;
            let presses = 0;
            for (; player.step.kind !== 'elected' && presses < 100; presses++) {
              player.stepForward();
            }
            return `${presses} from ${first}`;
            """);
    assertThat(presses).isEqualTo("9 from leader-missed");
  }

  @Test
  void ofSeveralNodesThatClaimToLeadTheHighestBallotIsShown() {
    String leader =
        withModel(
            """
        for (const [node, round] of [['n1', 10], ['n2', 10], ['n3', 9]]) {
          const leader = { epoch: 0, round, proposer: node };
          take('status', node, { status: { node, leader, leading: true, roles: { proposer: { state: 'up' } } } });
        }
        return model.leader().node;
        """);
    assertThat(leader).isEqualTo("n2");
  }

  @Test
  void theWinnerOfADuelLeadsOnTheTimelineThoughTheLoserWasElectedLater() {
    String bars =
        withModel(
            """
            take('elected', 'n3', { ballot: '4.n3' });
            take('elected', 'n2', { ballot: '4.n2' });
            take('stepped-down', 'n2', { ballot: '4.n2' });
            return model.barsOf(model.news, 9).map(({ node, to }) => `${node} until ${to}`).join();
            """);
    assertThat(bars).isEqualTo("n3 until 9");
  }

  @Test
  void aNodeWithoutAReportIsDownOnlyIfNoOtherNodeIsConnectedToIt() {
    String shown =
        withModel(
            """
            const { summarize } = await import('/page/summary.js');
            const shown = [];
            const show = () => shown.push(`${model.standing('n3').text}: ${summarize(model)[1]}`);
            const progress = (node, ...connected) => take('progress', node, { connected, moment: atMicros });
            model.configure(status);
            const report = (node) => take('status', node, { status: { ...status, node, leading: node === 'n1', health: null } });
            report('n1');
            progress('n1', 'n2', 'n3');
            show();
            report('n2');
            report('n3');
            take('silent', 'n3');
            progress('n1', 'n2');
            progress('n2', 'n1', 'n3');
            show();
            progress('n2', 'n1');
            show();
            take('silent', 'n2');
            progress('n1');
            show();
            return shown.join('\\n');
            """);
    assertThat(shown.lines())
        .containsExactly(
            "No report yet: Waiting for reports.",
            "No recent report: The cluster is available.",
            "Unreachable: The cluster is available, but degraded.",
            "Unreachable: Writes are blocked.");
  }

  @Test
  void theHeadlineFollowsAnElectionBeforeTheOldLeaderIsDeclaredSilent() {
    String shown =
        withModel(
            """
            const { summarize } = await import('/page/summary.js');
            const shown = [];
            const show = () => shown.push(`${model.standing('n1').tone}: ${summarize(model)[2]}`);
            model.configure(status);
            ['n1', 'n2', 'n3'].forEach((node) => take('status', node, { status: { ...status, node, leading: node === 'n3', health: null } }));
            atMicros += 600000;
            take('leader-missed', 'n2');
            show();
            take('timer', 'n1', { phase: 'following' });
            take('leader-missed', 'n1');
            show();
            take('prepare', 'n1', { ballot: '2.n1' });
            take('prepare', 'n2', { ballot: '2.n2' });
            show();
            take('elected', 'n2', { ballot: '2.n2' });
            show();
            take('stepped-down', 'n1', { ballot: '2.n1' });
            show();
            return shown.join('\\n');
            """);
    assertThat(shown.lines())
        .containsExactly(
            "good: n3 leads, and all 3 acceptors are up. The cluster can tolerate 1 failure.",
            "good: n1 and n2 hear from no leader. There is no current report from n3.",
            "candidate: n1 and n2 ask for promises. There is no current report from n3.",
            "candidate: n2 leads, but n1 asks for promises.",
            "good: n2 leads, and 2 of 3 acceptors are known to be up. There is no current report from n3.");
  }

  @Test
  void unsettledMembersAreNamed() {
    String shown =
        withModel(
            """
            const { summarize } = await import('/page/summary.js');
            const shown = [];
            model.configure(status);
            const report = (node, membership, health) => take('status', node,
              { status: { ...status, node, leading: node === 'n1', cluster: { ...status.cluster, membership }, health } });
            const show = (state) => {
              report('n1', 'voting', { verdict: 'degraded', members: [{ name: 'n3', state }], findings: [] });
              shown.push(`${model.standing('n2').text}, ${model.standing('n3').text}, ${model.acceptors().up.length} vote: ${summarize(model)[1]}`);
            };
            report('n2', 'voting');
            report('n3', 'voting');
            take('silent', 'n3');
            show('fenced');
            show('diverged');
            return shown.join('\\n');
            """);
    assertThat(shown.lines())
        .containsExactly(
            "Voter, Fenced, 2 vote: The cluster is available, but degraded.",
            "Voter, Diverged, 2 vote: The cluster is available, but degraded.");
  }

  @Test
  void aChosenSlotNeverAppearsToLackAQuorumWhicheverReportsAreMissing() {
    String shown =
        withModel(
            """
            model.configure(status);
            // Only one vote and a learner's report have arrived.
            take('accepted', 'n1', { slot: 1001, ballot: '1.n1' });
            take('applied', 'n1', { slot: 1001 });
            // Only the leader's report has arrived.
            take('chosen', 'n1', { slot: 1002, ballot: '1.n1', acceptedBy: ['n1', 'n3'], micros: 2 });
            // Votes at different ballots are not a quorum, and the older one arrives last.
            take('accepted', 'n2', { slot: 1003, ballot: '2.n2' });
            take('accepted', 'n1', { slot: 1003, ballot: '1.n1' });
            const { Strip } = await import('/page/strip.js');
            const { stepsOf } = await import('/page/sequence.js');
            const strip = new Strip(model, () => false);
            strip.draw();
            const marks = strip.cells.map((cell) => `${cell.button.dataset.state} ${cell.marks.map((mark) => mark.className)}`);
            return [...marks, stepsOf(model, model.slot(1002)).map((step) => step.label)].join('; ');
            """);
    assertThat(shown)
        .isEqualTo(
            "chosen on,unreported,unreported; chosen on quorum,,on quorum; accepted ,on,; accept,accepted,accepted,chosen");
  }

  /**
   * Runs a script that can use an empty {@code model} and a function {@code take}, which feeds
   * events to the model, and the {@code status} of a healthy node.
   */
  private static String withModel(String script) {
    open("n1");
    browser.leave();
    String whole =
        """
        return import('/page/model.js').then(async ({ Model }) => {
          const model = new Model();
          const status = await (await fetch('/v1/status')).json();
          let atMicros = 0;
          const take = (kind, node, rest) => model.take({ kind, node, atMicros: ++atMicros, ...rest });
          %s
        });
        """;
    return (String) browser.driver().executeScript(whole.formatted(script));
  }
}
