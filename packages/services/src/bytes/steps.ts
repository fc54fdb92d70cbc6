/**
 * Tells a group's log of the `migrations` of a `SqliteStateMachine`, and keeps a version out of it whose steps fail
 * (packages/sm-sqlite-base/README.md, "Steps of a SqliteStateMachine").
 */

import { migrationsOf, stepsUnder } from '@gaios/sm-base/internal';
import { stepsEntry, type ControlledGroup } from '@gaios/engine/internal';
import type { MachinesContext } from '../machines/context.ts';
import { ASK_AGAIN_MS, OWN_WORK } from '../machines/asking.ts';

type MigratedGroup = Pick<
  ControlledGroup,
  'groupIdx' | 'machines' | 'executor' | 'proposals' | 'refusal' | 'clusterVersion'
>;

/** A trial blocks the event loop. After one that has failed, the node serves at least this many times as long. */
const REST_FACTOR = 20;

interface FailedTrial {
  readonly version: number;
  readonly restUntilMs: number;
}

export class Steps {
  readonly #context: Pick<MachinesContext, 'clock' | 'telemetry'>;
  /** The machines whose entry is under way, as `groupIdx/smId`. */
  readonly #recording = new Set<string>();
  /** By smId, the machines of a group whose last trial has failed: with which version, and when they may be tried again. */
  readonly #failures = new WeakMap<MigratedGroup, Map<number, FailedTrial>>();

  constructor(context: Pick<MachinesContext, 'clock' | 'telemetry'>) {
    this.#context = context;
  }

  /** Call for each value. If the entry is lost, a later value proposes it again. */
  record(group: MigratedGroup, smId: number): void {
    if (entryFor(group, smId) !== undefined) this.#propose(group, smId);
  }

  #propose(group: MigratedGroup, smId: number): void {
    const key = `${group.groupIdx}/${smId}`;
    if (this.#recording.has(key) || group.refusal(true) !== undefined) return;
    const ended = (): void => void this.#recording.delete(key);
    this.#recording.add(key);
    // Between two instances, the machine has checked its steps against the number that the entry replaces.
    group.executor
      .between(() => entryFor(group, smId))
      .then((entry) => entry && group.proposals.propose(entry, { waitForRoom: true, ...OWN_WORK }, true))
      .then(ended, ended);
  }

  /** Whether a trial has just failed, so that no newer version can take effect through this node. */
  isHeldBack(group: MigratedGroup, smId: number): boolean {
    return (
      this.#context.clock.monotonicMs() < (this.#failures.get(group)?.get(smId)?.restUntilMs ?? -Infinity)
    );
  }

  /** The version whose steps have failed in this node's last trial, unless it has come into force since. */
  failedVersion(group: MigratedGroup, smId: number): number | undefined {
    const version = this.#failures.get(group)?.get(smId)?.version ?? 0;
    return version > group.executor.declarationOf(smId).version ? version : undefined;
  }

  /** Whether the steps up to this version succeed on this replica. If they failed at the entry, every replica would stall. */
  async passTrial(group: MigratedGroup, smId: number, version: number): Promise<boolean> {
    const { groupIdx, executor } = group;
    const { clock, telemetry } = this.#context;
    const migrations = migrationsOf(group.machines.get(smId));
    const inForce = executor.declarationOf(smId).version;
    if (migrations?.versions.some((each) => each > inForce && each <= version) !== true) return true;
    if (this.isHeldBack(group, smId)) return false;
    const failures = this.#failures.get(group) ?? new Map<number, FailedTrial>();
    this.#failures.set(group, failures);
    const beganMs = clock.monotonicMs();
    try {
      await executor.between(() => migrations.rehearse(groupIdx, version));
      failures.delete(smId);
      return true;
    } catch (error) {
      // The group says itself why it does not serve.
      if (group.refusal(true) !== undefined) return false;
      const endedMs = clock.monotonicMs();
      const restUntilMs = endedMs + Math.max(ASK_AGAIN_MS.max, REST_FACTOR * (endedMs - beganMs));
      failures.set(smId, { version, restUntilMs });
      const message = `version ${version} of state machine ${smId} is held back, because its migrations have failed in a trial. Correct the step or the rows`;
      telemetry.log('error', message, { groupIdx, smId, version, error });
      return false;
    }
  }
}

/** The entry that records this code's steps, if the log has fewer. Under cluster version 3, it records an older number once more. */
const entryFor = (
  { machines, executor, clusterVersion }: MigratedGroup,
  smId: number,
): ReturnType<typeof stepsEntry> | undefined => {
  const versions = migrationsOf(machines.get(smId))?.versions;
  if (versions === undefined) return undefined;
  const { version, steps: from = 0, checkedSteps = 0 } = executor.declarationOf(smId);
  const steps = stepsUnder(versions, version);
  if (clusterVersion >= 3 && steps >= from && steps > checkedSteps)
    return stepsEntry(smId, { from, steps, checkedSteps: steps });
  return steps > from ? stepsEntry(smId, { from, steps }) : undefined;
};
