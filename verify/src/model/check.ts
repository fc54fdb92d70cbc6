/**
 * The checks of the model checker. Some concern a single node after each of its steps. The others concern the whole
 * run, and need a record of every value ever concluded, proposed and accepted. This record is part of the explored
 * state, so it still has what a node has forgotten in a crash.
 *
 * In addition, the laboratory's watch checks every step (rules 1 and 2: nothing is said before it is on disk, and the
 * promise and `chosenUpTo` on disk never go back), and so do the replica's own invariants.
 */

import {
  acceptancesAreSound,
  backwards,
  configurationAfter,
  initialConfiguration,
  isInitial,
  type Configuration,
} from '@gaios/core';
import { decodeBatch, SYSTEM_SM_ID } from '@gaios/sm-base';
import { storageIdOf } from '../lab/lab.ts';
import type { Concluded, ModelNode, NodeOutcome, ReadDeed } from './model-node.ts';
import { enterReads, type OpenReads } from './reads.ts';
import { bootstrapOf, optionsOf, requestOf, type Core, type ModelSetup } from './setup.ts';

/** Returns what is wrong with a node after a step; undefined if nothing is. */
export const checkNode = (before: ModelNode, after: ModelNode): string | undefined => {
  const { state } = after;
  if (state === undefined) return undefined;
  if (state.stopped !== undefined) return `node ${after.nodeId} stopped: ${state.stopped}`;
  if (!acceptancesAreSound(state)) return `node ${after.nodeId}: an acceptance is out of place`;
  const wrong = before.state === undefined ? undefined : backwards(before.state, state);
  if (wrong !== undefined) return `node ${after.nodeId}: ${wrong}`;
  if (state.acceptor.promised < (after.disk.meta?.promised ?? 0)) {
    return `node ${after.nodeId}: the promise is below the one on disk`;
  }
  return undefined;
};

/** The events that matter for judging later steps. Values are numbers from the table of the space. */
export interface Chronicle {
  /** Per instance: the value that was concluded, and the configuration that it was concluded in. */
  readonly history: ReadonlyMap<number, { readonly value: number; readonly configuration: string }>;
  /** Per ballot and instance: the value that was proposed. */
  readonly proposed: ReadonlyMap<string, number>;
  /** Every acceptance that has reached a disk, for instances that no node has concluded yet. */
  readonly votes: readonly Vote[];
  readonly reads: OpenReads;
}

interface Vote {
  readonly nodeId: number;
  readonly disk: string;
  readonly instanceId: number;
  readonly ballot: number;
  readonly value: number;
}

/** The chronicle at the start of a search. It has the bootstrap, which a node that has lost its disk concludes again. */
export const firstChronicle = (core: Core, setup: ModelSetup, valueOf: ValueOf): Chronicle => {
  const history = new Map<number, { value: number; configuration: string }>();
  if (!setup.fresh) {
    const { record } = bootstrapOf(core, setup);
    const { initialMembers } = optionsOf(setup, Math.min(...setup.voters), 1, 1);
    const configuration = textOfConfiguration(initialConfiguration(initialMembers));
    history.set(record.instanceId, { value: valueOf(record.value), configuration });
  }
  return { history, proposed: new Map(), votes: [], reads: new Map() };
};

const textOfConfiguration = ({ gid, version, members, outgoing }: Configuration): string =>
  JSON.stringify([gid, version, members, outgoing]);

/** What one step of a node adds to the chronicle. */
export interface Deeds {
  readonly concluded: readonly ConcludedDeed[];
  readonly proposed: readonly { readonly key: string; readonly value: number }[];
  readonly votes: readonly Vote[];
  readonly reads: readonly ReadDeed[];
}

interface ConcludedDeed {
  readonly instanceId: number;
  readonly value: number;
  readonly configuration: string;
  /**
   * The voters of each side, with their bound disks. A quorum is all of them if `needsAll`, and otherwise a majority.
   */
  readonly sides: readonly (readonly Voter[])[];
  readonly needsAll: boolean;
}

interface Voter {
  readonly nodeId: number;
  /** '' stands for any disk (instance 1, without a record of the disks). */
  readonly disk: string;
}

type ValueOf = (value: Uint8Array) => number;

export const deedsOf = (
  { node, sends, concluded, accepted, reads }: NodeOutcome,
  valueOf: ValueOf,
): Deeds | undefined => {
  const proposed = new Map<string, number>();
  for (const { message } of sends) {
    if (message.kind !== 'Accept') continue;
    for (const { instanceId, value } of message.entries) {
      proposed.set(`${message.ballot}/${instanceId}`, valueOf(value));
    }
  }
  if (concluded.length + accepted.length + proposed.size + reads.length === 0) return undefined;
  return {
    reads,
    concluded: concluded.map((each) => concludedDeed(each, valueOf)),
    proposed: [...proposed].map(([key, value]) => ({ key, value })),
    votes: accepted.map(({ instanceId, ballot, value }) => ({
      nodeId: node.nodeId,
      disk: storageIdOf(node.nodeId, node.incarnation),
      instanceId,
      ballot,
      value: valueOf(value),
    })),
  };
};

const concludedDeed = ({ instanceId, value, configuration }: Concluded, valueOf: ValueOf): ConcludedDeed => {
  const { members, outgoing, founders } = configuration;
  const voters = (side: Configuration['members']): Voter[] =>
    (founders ?? side.filter(({ role }) => role === 'voter')).map(({ nodeId, storageId }) => ({
      nodeId,
      disk: storageId,
    }));
  return {
    instanceId,
    value: valueOf(value),
    configuration: textOfConfiguration(configuration),
    sides: outgoing === undefined ? [voters(members)] : [voters(members), voters(outgoing)],
    needsAll: isInitial(configuration) && founders === undefined,
  };
};

/** Returns the chronicle after these deeds, or a sentence that says which rule they break. */
export const enter = (chronicle: Chronicle, deeds: Deeds): Chronicle | string => {
  const history = new Map(chronicle.history);
  const proposed = new Map(chronicle.proposed);
  const votes = [...chronicle.votes, ...deeds.votes];
  for (const concluded of deeds.concluded) {
    const { instanceId, value, configuration } = concluded;
    const known = history.get(instanceId);
    const wrong = known === undefined ? unsupported(concluded, votes) : contradiction(known, concluded);
    if (wrong !== undefined) return wrong;
    history.set(instanceId, { value, configuration });
  }
  for (const { key, value } of deeds.proposed) {
    const known = proposed.get(key);
    if (known !== undefined && known !== value) {
      return `ballot uniqueness: two values at ballot and instance ${key}`;
    }
    proposed.set(key, value);
  }
  const reads = enterReads(chronicle.reads, deeds.reads, Math.max(0, ...chronicle.history.keys()));
  if (typeof reads === 'string') return reads;
  return { history, proposed, votes: votes.filter(({ instanceId }) => !history.has(instanceId)), reads };
};

const contradiction = (
  known: { readonly value: number; readonly configuration: string },
  { instanceId, value, configuration }: ConcludedDeed,
): string | undefined => {
  if (known.value !== value) return `agreement: two values concluded at instance ${instanceId}`;
  if (known.configuration === configuration) return undefined;
  return `one configuration per instance: instance ${instanceId} was concluded in two`;
};

/** Rule 5: a quorum of the instance's configuration has accepted the concluded value at one ballot. */
const unsupported = (concluded: ConcludedDeed, votes: readonly Vote[]): string | undefined => {
  const { instanceId, value, sides, needsAll } = concluded;
  const forIt = votes.filter((vote) => vote.instanceId === instanceId && vote.value === value);
  const isChosenAt = (ballot: number): boolean => {
    const voted = forIt.filter((vote) => vote.ballot === ballot);
    return sides.every((side) => {
      const count = side.filter(({ nodeId, disk }) =>
        voted.some((vote) => vote.nodeId === nodeId && (disk === '' || vote.disk === disk)),
      ).length;
      return needsAll ? count === side.length : count * 2 > side.length;
    });
  };
  if (forIt.some(({ ballot }) => isChosenAt(ballot))) return undefined;
  return `chosen: instance ${instanceId} was concluded, and no quorum had accepted that at one ballot`;
};

const textOf = ({ disk, instanceId, ballot, value }: Vote): string =>
  `${disk}@${ballot}/${instanceId}=${value}`;

export const chronicleKey = ({ history, proposed, votes, reads }: Chronicle): string => {
  const concluded = [...history].map(([id, { value, configuration }]) => `${id}:${value}:${configuration}`);
  const values = [...proposed].map(([key, value]) => `${key}:${value}`);
  const texts = new Set(votes.map(textOf));
  const open = [...reads].map(([read, least]) => `${read}:${least}`);
  return [concluded, values, [...texts], open].map((each) => each.toSorted().join()).join('|');
};

/** Exchanges nodes. Configurations stay as they are, because only nodes with the same role are exchanged. */
export const renameChronicle = (chronicle: Chronicle, rename: (nodeId: number) => number): Chronicle => ({
  ...chronicle,
  votes: chronicle.votes.map((vote) => {
    const nodeId = rename(vote.nodeId);
    return { ...vote, nodeId, disk: storageIdOf(nodeId) };
  }),
});

/** Validity: a value holds nothing but proposals that its nodes wish to make, the bootstrap, or a no-op. */
export const isValid = (core: Core, setup: ModelSetup, value: Uint8Array): boolean =>
  decodeBatch(value).proposals.every(({ nodeId, storageId, boot, seq, smId, payload }) => {
    if (seq === 0) return boot === 1 && smId === SYSTEM_SM_ID;
    if (setup.duties > 0 && smId === SYSTEM_SM_ID) return core.decodeChange(payload) !== undefined;
    const wish = setup.wishes.get(nodeId)?.[seq - 1];
    if (wish === undefined || storageId !== storageIdOf(nodeId)) return false;
    const request = requestOf(core, nodeId, boot, wish);
    return request.smId === smId && Buffer.compare(request.payload, payload) === 0;
  });

/** Describes the contents of a value for people. */
export const describeValue = (value: Uint8Array): string => {
  const { proposals } = decodeBatch(value);
  if (proposals.length === 0) return 'no-op';
  return proposals
    .map(({ smId, payload }) => {
      if (smId !== SYSTEM_SM_ID) return Buffer.from(payload).toString('latin1');
      const after = configurationAfter(initialConfiguration([]), 1, proposals);
      return after.version === 0 ? describeChange(payload) : 'bootstrap';
    })
    .join('+');
};

const describeChange = (payload: Uint8Array): string => {
  const change = JSON.parse(Buffer.from(payload).toString('latin1')) as Configuration;
  const ids = (members: Configuration['members']): string =>
    `{${members.map(({ nodeId }) => nodeId).join()}}`;
  return `to ${ids(change.members)}${change.outgoing === undefined ? '' : ` with ${ids(change.outgoing)}`}`;
};
