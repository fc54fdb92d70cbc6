/**
 * What must hold for the state of one replica at the end of every turn. docs/internals/invariants.md lists these
 * invariants by id. They are cheap enough to be checked in production, where a violation stops the group.
 */

import { NONE } from '../util/lists.ts';
import type { ReplicaOptions } from '../protocol/replica-api.ts';
import type { ReplicaState } from './state.ts';

export interface Invariant {
  readonly id: string;
  readonly sentence: string;
  holds(state: ReplicaState, options: ReplicaOptions): boolean;
}

export class BrokenInvariant extends Error {
  readonly invariant: string;
  constructor(invariant: Invariant, groupIdx: number) {
    super(`group ${groupIdx}: invariant ${invariant.id} is broken: ${invariant.sentence}`);
    this.name = 'BrokenInvariant';
    this.invariant = invariant.id;
  }
}

export const invariants = [
  {
    id: 'L1',
    sentence: 'a node that prepares or leads has promised exactly its own ballot',
    holds: ({ proposer, acceptor }) =>
      proposer.role === 'follower' || proposer.role === 'dry-run' || acceptor.promised === proposer.ballot,
  },
  {
    id: 'L2',
    sentence: 'the promise is not below the ballot of the last configuration change',
    holds: ({ acceptor, configurationBallot }) => acceptor.promised >= configurationBallot,
  },
  {
    id: 'L3',
    sentence: 'execution never passes what is known to be chosen',
    holds: ({ executedUpTo, learner }) => executedUpTo <= learner.chosenUpTo,
  },
  {
    id: 'L4',
    sentence: 'the next instance to propose directly follows those in flight',
    holds: ({ proposer, learner }) =>
      proposer.role !== 'leader' || proposer.next === learner.chosenUpTo + 1 + proposer.inflight.size,
  },
  {
    id: 'L5',
    sentence: 'nothing is in flight beyond a change of configuration that is not concluded',
    holds: ({ proposer }) => proposer.changeAt === 0 || proposer.next === proposer.changeAt + 1,
  },
  {
    id: 'L6',
    sentence: 'no more instances are in flight than the window allows',
    holds: ({ proposer }, { tuning }) => proposer.inflight.size <= tuning.windowInstances,
  },
  {
    id: 'L7',
    sentence: 'nothing is in flight unless this node leads',
    holds: ({ proposer }) => proposer.role === 'leader' || proposer.inflight.size === 0,
  },
  {
    id: 'L8',
    sentence: 'the ballot of the fortified leader is not above the promise',
    holds: ({ lease, acceptor }) => (lease.fortified?.ballot ?? 0) <= acceptor.promised,
  },
  {
    id: 'L9',
    sentence: 'only a leader keeps a list of the members that fortified it',
    holds: ({ lease, proposer }) => proposer.role === 'leader' || lease.fortifiers.size === 0,
  },
  {
    id: 'L10',
    sentence: 'only instances known to be chosen are deleted from the log',
    holds: ({ learner }) => learner.minChosen <= learner.chosenUpTo + 1,
  },
  {
    id: 'L11',
    sentence: 'only a leader with trailing voters owes them instances, and no more than may be in flight',
    holds: ({ proposer: { role, trailing } }, { tuning }) =>
      trailing.owed.length === 0 ||
      (role === 'leader' && trailing.voters.length > 0 && trailing.owed.length <= tuning.windowInstances),
  },
  {
    id: 'L12',
    sentence: 'a leader is not followed at a ballot that it has released',
    holds: ({ leader }) => leader.nodeId === 0 || leader.releasedBy === '',
  },
] as const satisfies readonly Invariant[];

const [l1, l2, l3, l4, l5, l6, l7, l8, l9, l10, l11, l12] = invariants;

/**
 * Whether all invariants hold. The calls are written out because this runs in every turn, and V8 would not inline
 * different functions that are called from one place in a loop.
 */
const areKept = (state: ReplicaState, options: ReplicaOptions): boolean =>
  l1.holds(state) &&
  l2.holds(state) &&
  l3.holds(state) &&
  l4.holds(state) &&
  l5.holds(state) &&
  l6.holds(state, options) &&
  l7.holds(state) &&
  l8.holds(state) &&
  l9.holds(state) &&
  l10.holds(state) &&
  l11.holds(state, options) &&
  l12.holds(state);

/** @throws BrokenInvariant, or Error if something was added to `NONE`, which all groups share */
export const assertInvariants = (state: ReplicaState, options: ReplicaOptions): void => {
  if (NONE.length > 0) throw new Error('something was added to the list that stands for all empty ones');
  if (areKept(state, options)) return;
  for (const invariant of invariants) {
    if (!invariant.holds(state, options)) throw new BrokenInvariant(invariant, options.groupIdx);
  }
};

/**
 * Checks what must never go back: the promise, `chosenUpTo`, `minChosen` and the version of the configuration. Returns
 * undefined if all is well.
 */
export const backwards = (before: ReplicaState, after: ReplicaState): string | undefined => {
  if (after.acceptor.promised < before.acceptor.promised) return 'the promise went down';
  if (after.learner.chosenUpTo < before.learner.chosenUpTo) return 'chosenUpTo went back';
  if (after.learner.minChosen < before.learner.minChosen) return 'minChosen went back';
  if (after.configuration.version < before.configuration.version) return 'the configuration went back';
  return undefined;
};

/**
 * A slower check, for tests only: acceptances are above `chosenUpTo`, and not above the promise unless known to be
 * chosen.
 */
export const acceptancesAreSound = ({ acceptor, learner }: ReplicaState): boolean =>
  [...acceptor.accepted].every(
    ([instanceId, held]) =>
      instanceId > learner.chosenUpTo && (held.chosen || held.ballot <= acceptor.promised),
  );
