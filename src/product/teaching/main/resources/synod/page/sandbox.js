// The sandbox's page: one schedule step by step, with a rule broken and kept. The server plays the schedule; this only draws the outcomes.

import { byId, el, list, setAttribute, setHidden, setText } from './dom.js';

const STEP_MILLIS = 3000;

/** The server's answer: { rule, instead, why, steps, broken, kept }, the last two with an outcome for each number of steps. */
let play = null;
/** The rule of `play`, and its schedule if that is the rule's example. */
let loaded = { rule: null, example: '' };
let taken = 0;
let timer = null;

async function load(schedule) {
  pause();
  const rule = document.querySelector('[name=rule]:checked').value;
  const response = await fetch(`/data?${new URLSearchParams({ rule, schedule })}`).catch(() => null);
  if (!response?.ok) {
    setText(byId('error'), response ? await response.text() : 'The sandbox does not answer. Start it again with the same command.');
    byId('error').scrollIntoView({ block: 'nearest' });
    // The page still shows the previous rule.
    document.getElementsByName('rule').forEach((choice) => { choice.checked = choice.value === (loaded.rule ?? rule); });
    return;
  }
  play = await response.json();
  ['rule', 'instead', 'why'].forEach((id) => setText(byId(id), play[id]));
  setText(byId('error'), '');
  byId('schedule').value = play.steps.join(', ');
  loaded = { rule, example: schedule.trim() ? '' : byId('schedule').value };
  byId('stepper').replaceChildren(...play.steps.map((step, at) => el('button', { type: 'button', click: () => { pause(); show(at + 1); } }, step)));
  byId('play').disabled = false;
  show(0);
}

function pause() {
  clearTimeout(timer);
  timer = null;
  setText(byId('play'), 'Break the rule');
}

function advance() {
  show((taken % play.steps.length) + 1);
  if (taken === play.steps.length) {
    pause();
  } else {
    timer = setTimeout(advance, STEP_MILLIS);
    setText(byId('play'), 'Pause');
  }
}

function caption(step) {
  const [who, kind, ...reached] = step.split(' ');
  switch (kind) {
    case 'leads': return `${who} wants to lead, and asks ${list(reached)} for a promise and for their earlier votes (phase 1).`;
    case 'writes': return `A client sends a write to ${who}, which can reach ${list(reached)} (phase 2).`;
    case 'wiped': return `The acceptor ${who} loses its disk, and starts again with an empty one.`;
    default: return `The acceptor ${who} crashes and starts again.`;
  }
}

function show(count) {
  taken = count;
  [...byId('stepper').children].forEach((button, at) => setAttribute(button, 'aria-pressed', String(at + 1 === taken)));
  setText(byId('caption'), taken === 0 ? 'Press the button, or choose the steps one by one.' : `${caption(play.steps[taken - 1])} Messages that differ are bold.`);
  for (const [side, other] of [['broken', 'kept'], ['kept', 'broken']]) {
    const outcome = play[side][taken];
    byId(side).replaceChildren(verdict(outcome), disks(outcome),
      el('ul', {}, ...messages(side).map((line) => el('li', { 'data-differs': String(!messages(other).includes(line)) }, line))));
  }
  setHidden(byId('lesson'), play.broken[taken].lost.length === 0);
}

/** The story's lines for the last step, without the line that names the step. */
const messages = (side) => (taken === 0 ? [] : play[side][taken].story.slice(play[side][taken - 1].story.length + 1));

function verdict({ acknowledged, lost, log }) {
  const [tone, title] = lost.length > 0 ? ['lost', `Lost: ${list(lost)}`]
    : acknowledged.length > 0 ? ['safe', 'Nothing is lost'] : ['none', 'No write is acknowledged'];
  return el('p', { class: 'verdict', 'data-tone': tone }, el('b', {}, title),
    ` Acknowledged: ${list(acknowledged) || 'nothing'}. A reader finds: ${list(log) || 'nothing'}.`);
}

/** The acceptors' disks as a table, with the same columns at every step. */
function disks({ acceptors, lost }) {
  const used = [...play.broken, ...play.kept].flatMap((outcome) => outcome.acceptors).flatMap(({ votes }) => votes.map(({ slot }) => slot));
  const slots = Array.from({ length: Math.max(1, ...used) }, (_, at) => at + 1);
  const cell = (vote) => el('td', {}, !vote ? '–'
    : el('span', { class: 'vote', 'data-first': String(vote.value === 'w1'), 'data-lost': String(lost.includes(vote.value)) }, el('b', {}, vote.value), ` at ${vote.ballot}`));
  return el('div', { class: 'scroll', tabindex: 0 }, el('table', {},
    el('thead', {}, el('tr', {}, ...['Acceptor', 'Promised', ...slots.map((slot) => `Slot ${slot}`)].map((title) => el('th', { scope: 'col' }, title)))),
    el('tbody', {}, ...acceptors.map(({ name, promised, votes }) => el('tr', {},
      el('th', { scope: 'row' }, el('b', {}, name)), el('td', {}, promised ?? '–'), ...slots.map((slot) => cell(votes.find((vote) => vote.slot === slot))))))));
}

byId('play').addEventListener('click', () => (timer === null ? advance() : pause()));
byId('rules').addEventListener('change', () => load(byId('schedule').value === loaded.example ? '' : byId('schedule').value));
byId('own').addEventListener('submit', (event) => {
  event.preventDefault();
  load(byId('schedule').value);
});
document.getElementsByName('rule').forEach((choice) => { choice.checked ||= location.hash === `#${choice.value}`; });
load('');
