/**
 * A log that no longer begins at instance 1. Either its beginning was deleted because a checkpoint covers it, or a
 * checkpoint of another node has replaced everything that was missing here. Neither changes the promise, or what is
 * accepted above (rule 1).
 *
 * Phase 1 loses nothing by this, since only what is known to be chosen is deleted (L10). A candidate that asks for a
 * deleted instance is answered with `chosenUpTo` instead of a promise (rule 8). A candidate that finds a higher
 * `chosenUpTo` than its own learns first (rule 3).
 */

import type { CheckpointBase, InstallVerdict } from '../protocol/checkpoint-base.ts';
import { noteChecksum } from '../state/checksums.ts';
import { isInitial, type Configuration } from '../protocol/configuration.ts';
import type { Ballot } from '../protocol/ballot.ts';
import type { Learner } from './learner.ts';
import type { LearnServer } from './learn-server.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import type { ReplicaState } from '../state/state.ts';

export interface TruncationHooks {
  /** A configuration takes effect that was chosen at this ballot (rule 4). */
  reconfigured(instanceId: number, configuration: Configuration, ballot: Ballot): void;
  stepDown(reason: string): void;
}

export class Truncation {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #learner: Learner;
  readonly #server: LearnServer;
  readonly #hooks: TruncationHooks;

  constructor(
    state: ReplicaState,
    out: EffectBuffer,
    learner: Learner,
    server: LearnServer,
    hooks: TruncationHooks,
  ) {
    this.#state = state;
    this.#out = out;
    this.#learner = learner;
    this.#server = server;
    this.#hooks = hooks;
  }

  /** See `ReplicaInputs.truncate`. */
  truncate(below: number): boolean {
    const { learner, executedUpTo, stopped } = this.#state;
    if (stopped !== undefined || below <= learner.minChosen || below > executedUpTo + 1) return false;
    this.#cut(below);
    return true;
  }

  /** See `ReplicaInputs.install`. */
  install(base: CheckpointBase): InstallVerdict {
    const { learner, acceptor, proposer, stopped } = this.#state;
    const { instanceId, checksum } = base;
    if (stopped !== undefined) return 'stopped';
    if (!this.#fits(base)) return 'unfit';
    if (instanceId <= learner.chosenUpTo) return 'known';
    // Rule 5: what the checkpoint contains was chosen at other ballots.
    if (proposer.role !== 'follower') this.#hooks.stepDown('installs a checkpoint');
    for (const id of acceptor.accepted.keys()) if (id <= instanceId) acceptor.accepted.delete(id);
    learner.chosenUpTo = instanceId;
    learner.checksum = checksum;
    learner.checksums.length = 0;
    noteChecksum(learner);
    this.#cut(instanceId + 1);
    if (base.configuration.version !== this.#state.configuration.version) {
      this.#hooks.reconfigured(instanceId, base.configuration, base.ballot);
    }
    this.#out.installed(instanceId);
    this.#learner.restored();
    return 'installed';
  }

  #fits({ configuration, instanceId }: CheckpointBase): boolean {
    const mine = this.#state.configuration;
    if (isInitial(configuration) || configuration.version > instanceId) return false;
    return isInitial(mine) || (configuration.gid === mine.gid && configuration.version >= mine.version);
  }

  /** Requests one write for the deletion and for the meta row that records it. */
  #cut(below: number): void {
    const { learner } = this.#state;
    const before = learner.minChosen;
    learner.minChosen = below;
    this.#out.truncate(below);
    this.#server.truncated(before);
  }
}
