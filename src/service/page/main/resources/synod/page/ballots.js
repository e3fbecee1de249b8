// Ballots, as the events write them and as the proposers order them.

/** @typedef {{ epoch: number, round: number, proposer: string }} Ballot */

/**
 * Reads the ballot of an event, such as 3.n5 or 1:3.n5.
 *
 * @type {(text: string) => Ballot}
 */
export function ballotOf(text) {
  const [, epoch = 0, round, proposer] = text.match(/^(?:(\d+):)?(\d+)\.(.*)$/) ?? [];
  return { epoch: Number(epoch), round: Number(round), proposer };
}

/**
 * Writes a ballot as the events do.
 *
 * @param {Ballot} ballot
 */
export const ballotText = ({ epoch, round, proposer }) => `${epoch > 0 ? `${epoch}:` : ''}${round}.${proposer}`;

/**
 * Whether a ballot is higher than another.
 *
 * @param {Ballot} ballot
 * @param {Ballot} other
 */
export function isAbove(ballot, other) {
  const part = /** @type {const} */ (['epoch', 'round', 'proposer']).find((each) => ballot[each] !== other[each]);
  return part !== undefined && ballot[part] > other[part];
}
