/**
 * Replays a log under two versions of the user's code side by side, and finds the first command after which they differ.
 *
 * Results are compared after each command. So are states, but that takes time in proportion to their size. Once it has
 * used up its budget, they are compared only now and then, and a difference is narrowed down by replaying again.
 */

import { createHash } from 'node:crypto';
import { isSnapshotMachine, type QueryContext, type StateMachine } from '@gaios/sm-base';
import type { ReplayOperation } from '@gaios/checkpoint';
import type { MachinesModule } from '../machines-module.ts';
import { stateOf, type Probe } from './inspect.ts';
import { faithfulJson } from './json.ts';
import { chooseMachine } from './machines.ts';
import { withReplay, type Command, type Outcome, type Replay, type ReplayOptions } from './replay.ts';
import { resultOf } from './typed-machines.ts';

type Pair<T> = readonly [T, T];

export interface CompareOptions extends ReplayOptions {
  readonly modules: Pair<MachinesModule>;
  /** What is compared in place of the state. */
  readonly probe: Probe | undefined;
  /** The time for comparing states: at first, and in addition for each command. */
  readonly budget: { readonly firstMs: number; readonly commandMs: number };
}

export type Difference =
  | { readonly kind: 'result'; readonly outcomes: Pair<Outcome> }
  /** As JSON. The two are equal if the difference is in what `state` does not show. */
  | { readonly kind: 'state'; readonly smId: number; readonly states: Pair<string> };

export interface Compared {
  readonly startsAfter: number;
  /** How many commands were executed, and after how many of them the states were compared. */
  readonly commands: number;
  readonly comparisons: number;
  /** The number of commands after which the states were last seen to be equal. */
  readonly equalAfter: number;
  readonly difference?: Difference;
  /** Absent if the states differ before the first command. */
  readonly command?: Command;
}

/** Each further replay divides the commands in question into this many parts. */
const PARTS = 16;

export const compareVersions = async (options: CompareOptions): Promise<Compared> => {
  const { firstMs, commandMs } = options.budget;
  let found = await replayBoth(options, (commands, spentMs) => spentMs <= firstMs + commands * commandMs);
  const quiet = { ...options, warn: () => {} };
  while (found.difference !== undefined && found.commands - found.equalAfter > 1) {
    const { equalAfter, commands: last } = found;
    const step = Math.ceil((last - equalAfter) / PARTS);
    const again = await replayBoth(
      quiet,
      (at) => at >= equalAfter && (at >= last - 1 || (at - equalAfter) % step === 0),
    );
    // Machines that are not deterministic may differ elsewhere this time.
    const isNarrower = again.commands > equalAfter && again.commands - again.equalAfter < last - equalAfter;
    if (again.difference === undefined || !isNarrower) break;
    found = again;
  }
  return found;
};

type IsDue = (commands: number, spentMs: number) => boolean;

const replayBoth = (options: CompareOptions, isDue: IsDue): Promise<Compared> =>
  withReplay(options, options.modules[0], (first) =>
    withReplay(secondOptions(options, first), options.modules[1], (second) =>
      new Comparison(options, [first, second]).run(isDue),
    ),
  );

/** The other version may have renamed the class that `--machine` names. */
const secondOptions = (options: ReplayOptions, { machines }: Replay): ReplayOptions => ({
  ...options,
  machine: options.machine && String(chooseMachine(machines, options.machine).smId),
  warn: () => {},
});

class Comparison {
  readonly #options: CompareOptions;
  readonly #replays: Pair<Replay>;
  readonly #counts = { commands: 0, comparisons: 0, equalAfter: 0 };
  /** The machines whose states are compared. */
  readonly #compared: readonly number[];
  /** Those that had commands since they were last compared. */
  readonly #changed: Set<number>;
  /** Those whose own digests differ from the start, as after a new index or a new `static version`. */
  readonly #byState = new Set<number>();
  #spentMs = 0;

  constructor(options: CompareOptions, replays: Pair<Replay>) {
    this.#options = options;
    this.#replays = replays;
    const [{ machines }, other] = replays;
    const isOne = options.machine !== undefined || options.probe !== undefined;
    const chosen = isOne ? [chooseMachine(machines, options.machine)] : machines.users();
    if (isOne) chooseMachine(other.machines, String(chosen[0]?.smId));
    // A machine that only one version has is refused at its first command.
    this.#compared = chosen.map(({ smId }) => smId).filter((smId) => other.machines.get(smId) !== undefined);
    this.#changed = new Set(this.#compared);
  }

  async run(isDue: IsDue): Promise<Compared> {
    const [first] = this.#replays;
    const counts = this.#counts;
    let last: ReplayOperation | undefined;
    const ended = async (difference: Difference | undefined): Promise<Compared> => ({
      startsAfter: first.startsAfter,
      ...counts,
      ...(difference && { difference }),
      ...(difference && last && { command: await first.describe(last) }),
    });
    const atStart = await this.#compareStates(first.startsAfter);
    if (atStart !== undefined) return ended(atStart);
    for await (const operation of first.operations()) {
      const ofResult = await this.#execute(operation);
      if (!this.#compared.includes(operation.smId)) continue;
      last = operation;
      counts.commands++;
      const isToCompare = isDue(counts.commands, this.#spentMs);
      const difference =
        ofResult ?? (isToCompare ? await this.#compareStates(operation.instanceId) : undefined);
      if (difference !== undefined) return ended(difference);
    }
    return ended(this.#changed.size === 0 ? undefined : await this.#compareStates(this.#options.to));
  }

  async #execute(operation: ReplayOperation): Promise<Difference | undefined> {
    const [first, second] = this.#replays;
    const [a, b] = [await first.execute(operation), await second.execute(operation)];
    const failed = [a, b].filter((each) => each !== undefined && 'thrown' in each);
    const isCompared = a !== undefined && b !== undefined && this.#compared.includes(operation.smId);
    if (failed[0] !== undefined && (failed.length === 2 || !isCompared))
      throw await first.failure(operation, failed[0].thrown);
    if (!isCompared) return undefined;
    this.#changed.add(operation.smId);
    const isSame = 'result' in a && 'result' in b && faithfulJson(a.result) === faithfulJson(b.result);
    const shown = (outcome: Outcome, { machines }: Replay): Outcome =>
      'result' in outcome ? { result: resultOf(machines.get(operation.smId)!, outcome.result) } : outcome;
    return isSame ? undefined : { kind: 'result', outcomes: [shown(a, first), shown(b, second)] };
  }

  async #compareStates(instanceId: number): Promise<Difference | undefined> {
    const { log, probe, warn } = this.#options;
    const at = { groupIdx: log.groupIdx, gid: log.gid, instanceId };
    const show = async (machine: StateMachine): Promise<string> =>
      faithfulJson(probe === undefined ? stateOf(machine, at.groupIdx) : await probe(machine, at));
    const beganMs = performance.now();
    for (const smId of this.#changed) {
      const [a, b] = [this.#replays[0].machines.get(smId)!, this.#replays[1].machines.get(smId)!];
      const isByState = probe !== undefined || this.#byState.has(smId);
      const digest = (!isByState && ownDigest(a, b, at)) || show;
      if ((await digest(a)) === (await digest(b))) continue;
      const states = [await show(a), await show(b)] as const;
      if (this.#counts.commands > 0 || states[0] !== states[1]) return { kind: 'state', smId, states };
      this.#byState.add(smId);
      warn(`the versions store machine ${smId} differently, so only its results and \`state\` are compared`);
    }
    this.#spentMs += performance.now() - beganMs;
    this.#changed.clear();
    if (this.#counts.commands > 0) this.#counts.comparisons++;
    this.#counts.equalAfter = this.#counts.commands;
    return undefined;
  }
}

/** A machine's own account of its state also covers private fields, timers, events and effects. */
const ownDigest = (
  a: StateMachine,
  b: StateMachine,
  { groupIdx }: QueryContext,
): ((machine: StateMachine) => Promise<string>) | undefined => {
  if (a.stateHash !== undefined && b.stateHash !== undefined)
    return async (machine) => faithfulJson(await machine.stateHash?.(groupIdx));
  if (!isSnapshotMachine(a) || !isSnapshotMachine(b)) return undefined;
  return async (machine) => {
    const hash = createHash('sha256');
    for await (const piece of (machine as typeof a).beginSnapshot(groupIdx).bytes) hash.update(piece);
    return hash.digest('hex');
  };
};
