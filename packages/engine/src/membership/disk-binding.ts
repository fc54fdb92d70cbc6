/**
 * Tracks whether this node's own disk is bound in one group, for events and `/status` (docs/recovery.md, "A disk is
 * lost"). The leader reports its own steps to bind the disk separately (membership.ts).
 */

import type { Identity } from '@gaios/sm-base';
import { boundStorage, isInitial, memberOf, type Configuration } from '@gaios/core';
import type { DiskStep } from '../api/types.ts';
import { emptyFolderAdvice } from '../util/advice.ts';

export interface DiskSight {
  readonly configuration: Configuration;
  readonly isBehind: boolean;
  readonly chosenUpTo: number;
  readonly executedUpTo: number;
}

export class DiskBinding {
  readonly isPlaced: boolean;
  readonly #groupIdx: number;
  readonly #self: Identity;
  readonly #tell: (step: DiskStep, line: string, isRoutine: boolean) => void;
  #step: DiskStep | undefined;
  #line: string | undefined;
  #isRoutine = true;

  /**
   * `isPlaced` says that the directory has made this node start the group. If the log then lists this disk as a former
   * one, the replica is returning to the group.
   */
  constructor(
    self: Identity,
    tell: (step: DiskStep, line: string, isRoutine: boolean) => void,
    { groupIdx = 0, isPlaced = false } = {},
  ) {
    this.#groupIdx = groupIdx;
    this.isPlaced = isPlaced;
    this.#self = self;
    this.#tell = tell;
  }

  /** The status line about the disk's last step. Empty if there was never anything to report. */
  get lines(): readonly string[] {
    return this.#line === undefined ? [] : [this.#line];
  }

  /**
   * Whether the disk's state is routine, as joining and leaving a group are. False if the disk replaces a lost one, or
   * has lost its binding for good.
   */
  get isRoutine(): boolean {
    return this.#isRoutine || this.#step === 'bound';
  }

  get isAwaitingBinding(): boolean {
    return this.#step === 'rebuilding' || this.#step === 'caughtUp';
  }

  check(sight: DiskSight): void {
    const step = this.#stepOf(sight);
    if (step === undefined) return this.#leave(sight);
    if (step === this.#step) return;
    // Do not report a step back from `caughtUp` to `rebuilding`. The disk may fall behind for a moment, which is not
    // worth an event.
    if (step === 'rebuilding' && this.#step === 'caughtUp') return;
    this.#step = step;
    this.#line =
      step === 'former'
        ? formerLine(this.#groupIdx, this.#self, sight.configuration)
        : lineOf(step, this.#self, sight.configuration);
    const member = memberOf(sight.configuration, this.#self.nodeId);
    if (step === 'former') this.#isRoutine = this.#groupIdx !== 0 || member === undefined;
    else if (step !== 'bound') this.#isRoutine &&= member?.storageId === '';
    this.#tell(step, this.#line, this.#isRoutine);
  }

  /** Clears the reported step if this node has left the group, since no disk of it will be bound then. */
  #leave({ configuration }: DiskSight): void {
    if (isInitial(configuration) || memberOf(configuration, this.#self.nodeId) !== undefined) return;
    this.#step = undefined;
    this.#line = undefined;
    this.#isRoutine = true;
  }

  #stepOf({ configuration, isBehind, chosenUpTo, executedUpTo }: DiskSight): DiskStep | undefined {
    const { nodeId, storageId } = this.#self;
    if (isInitial(configuration)) return undefined;
    if (configuration.formerDisks?.includes(storageId) === true) return 'former';
    if (memberOf(configuration, nodeId) === undefined) return undefined;
    const isBound = boundStorage(configuration, nodeId) === storageId;
    // There is nothing to report about a disk that was always bound.
    if (isBound) return this.#step === undefined ? undefined : 'bound';
    return isBehind || executedUpTo < chosenUpTo ? 'rebuilding' : 'caughtUp';
  }
}

/**
 * Returns the status line for a disk that has lost its binding. Outside group 0 that is routine: replicas move between
 * nodes, and a node that restarts executes old moves again. Only group 0 never binds a former disk again.
 */
export const formerLine = (groupIdx: number, { nodeId }: Identity, configuration: Configuration): string => {
  const isMember = memberOf(configuration, nodeId) !== undefined;
  if (groupIdx !== 0) {
    return isMember
      ? 'this disk has left the group before: if it is bound in group 0, it is bound here again when the node becomes a voter, for example through `gaios rebalance --replicas N`'
      : `node ${nodeId} was removed from the group`;
  }
  return isMember
    ? `this disk has permanently lost its binding in group 0. For node ${nodeId} to vote there again, ${emptyFolderAdvice(nodeId)}`
    : `node ${nodeId} was removed from the group. If you want to add it again, ${emptyFolderAdvice(nodeId)}`;
};

const lineOf = (
  step: Exclude<DiskStep, 'former'>,
  { nodeId }: Identity,
  configuration: Configuration,
): string => {
  const other = boundStorage(configuration, nodeId);
  const bound = other === '' ? 'no disk is bound to this node yet' : 'another disk is bound to this node';
  return {
    rebuilding: `${bound}: this disk does not vote, and is learning the log`,
    caughtUp: `${bound}: this disk has caught up, and is waiting for the leader to bind it`,
    bound: `this disk is bound, since instance ${configuration.version}`,
  }[step];
};

/** Returns a text for people that says why this node, whose disk is not bound, does not take part in the group. */
export const unboundReason = (
  groupIdx: number,
  configuration: Configuration,
  self: Identity,
  notVoting: string | undefined,
): string => {
  const { nodeId, storageId } = self;
  const isMember = configuration.members.some((member) => member.nodeId === nodeId);
  if (configuration.formerDisks?.includes(storageId) !== true)
    return notVoting ?? (isMember ? 'disk not bound yet' : `node ${nodeId} is not a member of the group`);
  return isMember ? formerLine(groupIdx, self, configuration) : `node ${nodeId} was removed from the group`;
};
