/** Tries a release on this node's replica of one machine, and keeps the verdict (packages/typed/serving/README.md, "Trials"). */

import { votersOf } from '@gaios/core';
import { sleep, type ServedGroup } from '@gaios/engine/internal';
import type { AttemptOptions, MigrationCost, SwitchTrial } from '@gaios/handles/internal';
import { measureCost, type Release } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import type { LocalMachine } from '../local-machine.ts';

export const SLOW_MS = 500;
/** The result of a slow trial is kept for this many times as long as the trial took. */
export const KEPT_FACTOR = 100;
/** Each round leaves time for the calls in flight, and for clients to find the new leader. */
const HAND_OVER = { rounds: 4, waitMs: 250 };

export interface Wanted {
  readonly release: Release;
  readonly to: number;
}

interface Kept {
  readonly key: string;
  readonly verdict: SwitchTrial;
  readonly isSlow: boolean;
  /** A failure expires, since commands may correct the data. */
  readonly retryAtMs: number;
}

export class LocalTrial {
  readonly #machine: LocalMachine;
  #underWay: { readonly hash: string; readonly verdict: Promise<SwitchTrial> } | undefined;
  #kept: Kept | undefined;

  constructor(machine: LocalMachine) {
    this.#machine = machine;
  }

  /** Runs no migration on existing data, so it is quick on any replica. */
  check(wanted: Wanted): Promise<SwitchTrial> {
    const { replica, group, shared } = this.#machine;
    return group.executor.between(() =>
      replica.trySwitch(group.groupIdx, { ...wanted, nowMs: shared.clock.wallMs(), skipsMigrations: true }),
    );
  }

  /** May block the process. `retries`: an operator has asked, so an earlier failure does not count. */
  async run(wanted: Wanted, retries: boolean, options: AttemptOptions): Promise<SwitchTrial> {
    const { hash } = wanted.release;
    this.#underWay ??= {
      hash,
      verdict: this.#run(wanted, retries, options).finally(() => (this.#underWay = undefined)),
    };
    if (this.#underWay.hash !== hash) throw new GaiosError('UNAVAILABLE', 'another release is being tried');
    return this.#underWay.verdict;
  }

  async #run(wanted: Wanted, retries: boolean, options: AttemptOptions): Promise<SwitchTrial> {
    const { replica, group, shared, facts } = this.#machine;
    const { hash } = wanted.release;
    // This comes first, because a replica that reports a stall passes the trial on to the next voter.
    if (!retries && (await shared.trialMarkers.wasInterrupted(facts, hash)))
      return interrupted(`the process of node ${shared.nodeId} ended during the trial`);
    await this.#machine.read(options);
    const checked = await this.check(wanted);
    if (checked.needsTrial !== true) return checked;
    // A void switch has shown that the last verdict is stale.
    const key = `${hash} ${checked.version} ${replica.voidSwitch(group.groupIdx)?.instanceId}`;
    const kept = this.#kept?.key === key ? this.#kept : undefined;
    if (kept !== undefined && kept.verdict.error === undefined) return kept.verdict;
    if (kept?.isSlow === true && !retries && shared.clock.monotonicMs() < kept.retryAtMs) return kept.verdict;
    const runner = await shared.trialRecords.unfinishedBy(facts, hash);
    if (!retries && runner !== undefined) {
      const finding = `node ${runner.nodeId} began the trial, and has not finished it`;
      if (shared.trialRecords.isGone(runner)) return interrupted(finding);
      // The autopilot may have given the vote of that node to this one, because the trial keeps it silent.
      throw new GaiosError('UNAVAILABLE', finding, { facts: { ...facts, runner: runner.nodeId } });
    }
    const isQuiet = kept?.isSlow === false;
    if (!isQuiet) {
      await this.#handOver();
      shared.telemetry.log('info', 'the trial of a migration begins, and blocks this node', {
        ...facts,
        hash,
      });
    }
    const verdict = await shared.trialRecords.around(facts, hash, () =>
      shared.trialMarkers.around(facts, hash, () => group.executor.between(() => this.#migrate(wanted, key))),
    );
    if (verdict.error === undefined)
      shared.telemetry.log('info', 'the trial of a migration has passed', {
        ...facts,
        hash,
        ...verdict.cost,
      });
    return verdict;
  }

  #migrate(wanted: Wanted, key: string): SwitchTrial {
    const { replica, group, shared } = this.#machine;
    const startMs = shared.clock.monotonicMs();
    const measure = shared.isRealTime === true ? measureCost() : undefined;
    let cost: MigrationCost | undefined;
    const migrated = (): void => void (cost = measure?.());
    const trial = replica.trySwitch(group.groupIdx, { ...wanted, nowMs: shared.clock.wallMs(), migrated });
    const verdict = cost === undefined ? trial : { ...trial, cost };
    const tookMs = shared.clock.monotonicMs() - startMs;
    this.#kept = { key, verdict, isSlow: tookMs >= SLOW_MS, retryAtMs: startMs + KEPT_FACTOR * tookMs };
    return verdict;
  }

  /** Gives away the groups that have a quorum without this node. If that fails, they hold an election. */
  async #handOver(): Promise<void> {
    const { groups, peers, clock, nodeId } = this.#machine.shared;
    const canSpareThis = ({ view }: ServedGroup): boolean => {
      const voters = votersOf(view.configuration);
      return 2 * voters.filter((each) => each !== nodeId && peers.liveness.isUp(each)).length > voters.length;
    };
    for (let round = 0; round < HAND_OVER.rounds; round++) {
      const led = groups.all.filter((group) => group.leads && canSpareThis(group));
      if (led.length === 0) return;
      for (const { leadership } of led) leadership.handOver('UNAVAILABLE');
      await sleep(clock, HAND_OVER.waitMs);
      this.#machine.check();
    }
  }
}

const interrupted = (finding: string): SwitchTrial => ({
  version: 0,
  migrations: 0,
  isInterrupted: true,
  error:
    `${finding}. Its log shows whether it ran out of memory or time. ` +
    'Deploy a corrected release, or repeat the trial with `gaios machine upgrade`',
});
