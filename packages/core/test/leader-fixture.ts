/** A leader for step tests: `Pipeline` and `Replication` with the state of node 1 (step.ts). */

import { Acceptor } from '../src/acceptor/acceptor.ts';
import type { ProposalUnit } from '../src/protocol/messages.ts';
import { Pipeline } from '../src/proposer/pipeline.ts';
import { Replication } from '../src/proposer/replication.ts';
import { bytes, disk, options, speaker, tuning, type Step } from './step.ts';

/** The leader's ballot. */
export const ballot = 65_537;

export interface LeaderFixture {
  readonly pipeline: Pipeline;
  readonly replication: Replication;
  /** Own units that were cut into an instance. */
  readonly cut: readonly number[];
  readonly vote: (from: number, ...instanceIds: readonly number[]) => void;
  /** Starts to lead, and sends the first instance. */
  readonly lead: () => void;
  /** Concludes what a quorum has accepted, as the replica would. */
  readonly conclude: () => number[];
}

/** A leader that is about to start, with a quorum of promises. */
export const leaderOver = (s: Step, more: Parameters<typeof options>[0] = {}): LeaderFixture => {
  const { state, out } = s;
  const cut: number[] = [];
  const acceptor = new Acceptor(state, out, tuning);
  const replication = new Replication(state, out, options(more));
  const pipeline = new Pipeline(state, out, options(more), acceptor, replication, {
    cut: (seq) => cut.push(seq),
  });
  const vote: LeaderFixture['vote'] = (from, ...instanceIds) =>
    pipeline.acceptReply(speaker(from), {
      kind: 'AcceptReply',
      ballot,
      proposer: disk(1),
      verdict: 'accepted',
      instanceIds,
      promised: ballot,
      chosenUpTo: 1,
      checksum: 0,
    });
  const lead = (): void => {
    pipeline.lead();
    pipeline.pump();
    s.effects();
  };
  const conclude = (): number[] => {
    const done: number[] = [];
    for (let next = pipeline.nextChosen(); next !== undefined; next = pipeline.nextChosen()) {
      state.learner.chosenUpTo = next.instanceId;
      state.acceptor.accepted.delete(next.instanceId);
      pipeline.landed(next.instanceId);
      done.push(next.instanceId);
    }
    return done;
  };
  Object.assign(state.proposer, { role: 'preparing', ballot, from: 2 });
  Object.assign(state.acceptor, { promised: ballot, promisedTo: disk(1) });
  return { pipeline, replication, cut, vote, lead, conclude };
};

/** Proposals that share an instance. */
export const unit = (
  seq: number,
  text: string,
  more: { count?: number; floor?: number; nodeId?: number; smId?: number } = {},
): ProposalUnit =>
  Array.from({ length: more.count ?? 1 }, (_, index) => {
    const nodeId = more.nodeId ?? 1;
    const { floor = 1, smId = 5 } = more;
    return { nodeId, storageId: disk(nodeId), boot: 1, seq: seq + index, floor, smId, payload: bytes(text) };
  });
