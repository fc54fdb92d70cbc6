/** Ballots: `round * 65536 + nodeId`, as one safe integer. They compare with `<`, and each one names its proposer. */

export type Ballot = number;

const NODES = 65_536;
/** Rounds stay below 2^36, so every ballot is well inside the safe integers. */
export const ROUND_MAX = 2 ** 36;

export const makeBallot = (round: number, nodeId: number): Ballot => round * NODES + nodeId;
export const ballotNode = (ballot: Ballot): number => ballot % NODES;
export const ballotRound = (ballot: Ballot): number => Math.floor(ballot / NODES);

/** Returns a ballot of `nodeId` whose round is one higher than the highest round among `ballots`. */
export const ballotAbove = (nodeId: number, ...ballots: readonly Ballot[]): Ballot =>
  makeBallot(ballotRound(Math.max(0, ...ballots)) + 1, nodeId);

/** Whether a number received from a peer is a valid ballot. */
export const isBallot = (ballot: number): boolean =>
  Number.isSafeInteger(ballot) &&
  ballotNode(ballot) > 0 &&
  ballotRound(ballot) > 0 &&
  ballotRound(ballot) < ROUND_MAX;
