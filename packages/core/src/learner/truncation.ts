/**
 * Removes the beginning of the log. Either a checkpoint of this node covers the deleted instances, or a checkpoint of
 * another node replaces the instances that were missing here. Neither case changes the promise, or the acceptances of
 * later instances (rule 1).
 *
 * Phase 1 stays safe, since only instances that are known to be chosen are deleted (L10). A candidate that asks for a
 * deleted instance is answered with `chosenUpTo` instead of a promise (rule 8). A candidate that finds a higher
 * `chosenUpTo` than its own learns the missing instances first (rule 3).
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
  /**
   * Puts the checkpoint's configuration in force. `ballot` is the ballot at which that configuration was chosen (rule
   * 4).
   */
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
    // A leader or candidate must step down, because the instances in the checkpoint were chosen at other ballots (rule
    // 5).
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
