/**
 * Follows what happens to this node's own disk in one group, for events and `/status` (docs/recovery.md, "A disk is
 * lost"). What the leader does about the disk is reported by the leader (membership.ts).
 */

import type { Identity } from '@gaios/sm-base';
import { boundStorage, isInitial, memberOf, type Configuration } from '@gaios/core';
import type { DiskStep } from '../api/types.ts';

const HAS_LEFT = 'this disk has left the group, and only `gaios rebalance` or `gaios drain` binds it again';

export interface DiskSight {
  readonly configuration: Configuration;
  readonly isBehind: boolean;
  readonly chosenUpTo: number;
  readonly executedUpTo: number;
}

export class DiskBinding {
  readonly isPlaced: boolean;
  readonly #self: Identity;
  readonly #tell: (step: DiskStep, line: string) => void;
  #step: DiskStep | undefined;
  #line: string | undefined;

  /** `isPlaced`: the directory has made this node start the group, so a former disk is on its way back. */
  constructor(self: Identity, tell: (step: DiskStep, line: string) => void, { isPlaced = false } = {}) {
    this.isPlaced = isPlaced;
    this.#self = self;
    this.#tell = tell;
  }

  /** For people. Empty if there was never anything to report. */
  get lines(): readonly string[] {
    return this.#line === undefined ? [] : [this.#line];
  }

  check(sight: DiskSight): void {
    const step = this.#stepOf(sight);
    if (step === undefined) return this.#leave(sight);
    if (step === this.#step) return;
    // The disk may fall behind again for a moment. That is not worth an event.
    if (step === 'rebuilding' && this.#step === 'caughtUp') return;
    this.#step = step;
    this.#line =
      step === 'former' && this.isPlaced ? HAS_LEFT : lineOf(step, this.#self, sight.configuration);
    this.#tell(step, this.#line);
  }

  /** If the node is no member any more, no disk will be bound. Drops what was reported before. */
  #leave({ configuration }: DiskSight): void {
    if (isInitial(configuration) || memberOf(configuration, this.#self.nodeId) !== undefined) return;
    this.#step = undefined;
    this.#line = undefined;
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

const lineOf = (step: DiskStep, { nodeId }: Identity, configuration: Configuration): string => {
  const other = boundStorage(configuration, nodeId);
  const isMember = memberOf(configuration, nodeId) !== undefined;
  const bound = other === '' ? 'no disk is bound to this node yet' : 'another disk is bound to this node';
  return {
    rebuilding: `${bound}: this one does not vote, and is learning the log`,
    caughtUp: `${bound}: this one has caught up, and waits for the leader to bind it`,
    bound: `this disk is bound, since instance ${configuration.version}`,
    former: isMember
      ? 'this disk was bound once and never is again: start the node with an empty folder, if its other groups can do without this one'
      : `node ${nodeId} was removed from the group: to bring it back, start it with an empty folder and add it again, or use \`gaios rebalance\` if it is still in group 0`,
  }[step];
};
