/**
 * Checks what nodes report about memberships (docs/membership.md). Each instance that changed the configuration made
 * exactly one. A process must be told each version at most once, in order, and only when it is on the disk of its node.
 * A removed replica may never get the entry of its removal, and learns of it from the directory. That entry must be chosen.
 */

import type { Configuration } from '@gaios/core';
import { textOfMembers, violated } from '@gaios/testkit-base/internal';
import type { NodeAddress } from 'gaios/engine';
import type { LogChecker } from './log.ts';

/** What a callback must report: the members of both sides, with every voter of either side as a voter. */
export const bothSides = ({
  members,
  outgoing = [],
}: Pick<Configuration, 'members' | 'outgoing'>): NodeAddress[] => {
  const all = [...outgoing, ...members];
  const votes = (nodeId: number): boolean =>
    all.some((each) => each.nodeId === nodeId && each.role === 'voter');
  const addresses = new Map(all.map(({ nodeId, address }) => [nodeId, address]));
  return [...addresses].map(([nodeId, address]) => ({
    nodeId,
    address,
    role: votes(nodeId) ? 'voter' : 'learner',
  }));
};

/** The node that is told. */
export interface Told {
  readonly nodeId: number;
  readonly incarnation: string;
  readonly disk: { readonly storageId: string };
}

export class Memberships {
  readonly #logs: readonly LogChecker[];
  /** Members by group and version, as callbacks and as the status report them. */
  readonly #known = new Map<string, string>();
  /** The last version that each process was told, by incarnation and group. */
  readonly #told = new Map<string, number>();

  constructor(logs: readonly LogChecker[]) {
    this.#logs = logs;
  }

  /** Forgets what the process was told. A group that merely returns to a process must not repeat a version. */
  dropped(incarnation: string, groupIdx: number): void {
    this.#told.delete(`${incarnation}/${groupIdx}`);
  }

  /** Called for each membership callback of a process. */
  told(
    { nodeId, incarnation, disk }: Told,
    groupIdx: number,
    version: number,
    members: readonly NodeAddress[],
  ): void {
    const last = this.#told.get(`${incarnation}/${groupIdx}`) ?? 0;
    if (version <= last) {
      violated('membership', `${incarnation} is told version ${version} of group ${groupIdx} after ${last}`);
    }
    this.#told.set(`${incarnation}/${groupIdx}`, version);
    const log = this.#logs[groupIdx];
    const made = log?.madeAt(version);
    const isChosenRemoval = made !== undefined && bothSides(made).every((each) => each.nodeId !== nodeId);
    if (log?.holds(nodeId, disk.storageId, version) === false && !isChosenRemoval) {
      violated(
        'membership',
        `${incarnation} is told version ${version} of group ${groupIdx}, which its disk does not have`,
      );
    }
    this.#check(`told/${groupIdx}/${version}`, groupIdx, version, members, bothSides);
  }

  /**
   * Checks a membership that a node reports. Version 0 comes from the options, which may be outdated, so it is ignored.
   */
  known(groupIdx: number, version: number, members: readonly NodeAddress[]): void {
    if (version !== 0)
      this.#check(`${groupIdx}/${version}`, groupIdx, version, members, (made) => made.members);
  }

  #check(
    key: string,
    groupIdx: number,
    version: number,
    members: readonly NodeAddress[],
    expectedOf: (made: Configuration) => readonly NodeAddress[],
  ): void {
    const text = textOfMembers(members);
    const log = this.#logs[groupIdx];
    const made = log?.madeAt(version);
    const canonical = made === undefined ? undefined : textOfMembers(expectedOf(made));
    const known = canonical ?? this.#known.get(key) ?? text;
    this.#known.set(key, known);
    const isMade = made !== undefined || version > (log?.length ?? 0);
    if (known === text && isMade) return;
    violated('membership', `version ${version} of group ${groupIdx} is ${known}, but a node reports ${text}`);
  }
}
