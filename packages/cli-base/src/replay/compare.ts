/**
 * Replays a log under two versions of the user's code side by side, and finds the first command after which they differ.
 *
 * Results are compared after each command. So are states, but that takes time in proportion to their size. Once it has
 * used up its budget, they are compared only now and then, and a difference is narrowed down by replaying again.
 */

import { createHash } from 'node:crypto';
import { isSnapshotMachine, type QueryContext, type StateMachine } from '@gaios/sm-base';
import {
  chooseMachine,
  faithfulJson,
  withReplay,
  type Operation,
  type Outcome,
  type Replay,
  type ReplayOptions,
} from '@gaios/backups/restore/internal';
import { stateAsBefore, stateOf } from '../log/inspect.ts';
import type { Probe } from '../log/probe.ts';
import { typedOf } from '../plugin.ts';
import { isMigrated } from './migration.ts';
import type { Compared, CompareOptions, Difference, Pair } from './types.ts';

/** Each further replay divides the commands in question into this many parts. */
const PARTS = 16;

export const compareVersions = async (options: CompareOptions): Promise<Compared> => {
  const { firstMs, commandMs } = options.budget;
  let found = await replayBoth(options, (commands, spentMs) => spentMs <= firstMs + commands * commandMs);
  const quiet = { ...options, warn: () => {}, atEnd: () => Promise.resolve(undefined) };
  while (found.command !== undefined && found.commands - found.equalAfter > 1) {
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
  readonly #counts = { commands: 0, comparisons: 0, equalAfter: 0, commandsOf: new Map<number, number>() };
  /** The machines whose states are compared. */
  readonly #compared: readonly number[];
  /** Those that had commands since they were last compared. */
  readonly #changed: Set<number>;
  /** Those whose own digests differ from the start, as after a new index. */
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
    const inBoth = chosen.map(({ smId }) => smId).filter((smId) => other.machines.get(smId) !== undefined);
    // Both would run the code that the log has.
    this.#compared = inBoth.filter(
      (smId) => !this.#machines(smId).every((each) => typedOf(each)?.usesReleases),
    );
    this.#changed = new Set(this.#compared);
  }

  async run(isDue: IsDue): Promise<Compared> {
    const [first, second] = this.#replays;
    const { operations, atStart, atEnd, to } = this.#options;
    const counts = this.#counts;
    let last: Operation | undefined;
    const ended = async (difference: Difference | undefined): Promise<Compared> => ({
      startsAfter: first.startsAfter,
      ...counts,
      ...(difference && { difference }),
      ...(difference &&
        last && {
          command: await first.describe(last),
          isStrict: typedOf(second.machines.get(last.smId))?.isStrict === true,
          isOutOfPlace: last.loggedAt !== undefined,
        }),
    });
    atStart?.(this.#replays, this.#compared);
    const beforeAll = await this.#compareStates(first.startsAfter);
    if (beforeAll !== undefined) return ended(beforeAll);
    let entries = 0;
    for await (const operation of operations?.(first) ?? first.operations()) {
      const ofResult = await this.#execute(operation);
      if (ofResult === 'both throw') return ended(undefined);
      if (!this.#compared.includes(operation.smId)) continue;
      last = operation;
      const count = typedOf(first.machines.get(operation.smId))?.commandCountOf(operation.value) ?? 1;
      counts.commands += count;
      counts.commandsOf.set(operation.smId, (counts.commandsOf.get(operation.smId) ?? 0) + count);
      const isToCompare = isDue(++entries, this.#spentMs);
      const difference =
        ofResult ?? (isToCompare ? await this.#compareStates(operation.instanceId) : undefined);
      if (difference !== undefined) return ended(difference);
    }
    const afterAll = this.#changed.size === 0 ? undefined : await this.#compareStates(to);
    if (afterAll !== undefined) return ended(afterAll);
    last = undefined;
    return ended(await atEnd?.(this.#replays, this.#compared));
  }

  async #execute(operation: Operation): Promise<Difference | 'both throw' | undefined> {
    const [first, second] = this.#replays;
    const { smId } = operation;
    const [a, b] = [await first.execute(operation), await second.execute(operation)];
    const failed = [a, b].filter((each) => each !== undefined && 'thrown' in each);
    const isCompared = a !== undefined && b !== undefined && this.#compared.includes(smId);
    if (failed[0] !== undefined && (failed.length === 2 || !isCompared)) {
      if (this.#options.operations !== undefined) return 'both throw';
      throw await first.failure(operation, failed[0].thrown);
    }
    if (!isCompared) return undefined;
    this.#changed.add(smId);
    if ('result' in a && 'result' in b && faithfulJson(a.result) === faithfulJson(b.result))
      return this.#compareOutcomes(smId);
    const shown = (outcome: Outcome, { machines }: Replay): Outcome => {
      const typed = typedOf(machines.get(smId));
      return typed && 'result' in outcome ? { result: typed.resultOf(outcome.result) } : outcome;
    };
    return { kind: 'result', outcomes: [shown(a, first), shown(b, second)] };
  }

  /** The events, timers and effects of the last command, as the nodes compare them. */
  #compareOutcomes(smId: number): Difference | undefined {
    const machines = this.#machines(smId);
    const [a, b] = machines.map((machine) => typedOf(machine)?.takeOutcomes());
    if (a === undefined || b === undefined || this.#probeOf(machines[1]) !== undefined) return undefined;
    const aspect = Object.keys(a).find((each) => a[each] !== b[each]);
    return aspect === undefined ? undefined : { kind: 'state', smId, states: ['', ''], aspect };
  }

  async #compareStates(instanceId: number): Promise<Difference | undefined> {
    const { log, warn } = this.#options;
    const { groupIdx, gid } = log;
    const beganMs = performance.now();
    for (const smId of this.#changed) {
      const at = { groupIdx, gid, instanceId, version: this.#replays[0].versionOf(smId) };
      const [a, b] = this.#machines(smId);
      const probe = this.#probeOf(b);
      const migrates = probe === undefined && isMigrated(a, b);
      const show = async (machine: StateMachine): Promise<string> => {
        if (probe !== undefined) return faithfulJson(await probe(machine, at));
        return faithfulJson(migrates ? stateAsBefore(machine, a, groupIdx) : stateOf(machine, groupIdx));
      };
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

  #machines(smId: number): Pair<StateMachine> {
    return [this.#replays[0].machines.get(smId)!, this.#replays[1].machines.get(smId)!];
  }

  /** A strict class keeps the shape of its state until its upgrade, so nothing has to stand in for that state. */
  #probeOf(second: StateMachine): Probe | undefined {
    return typedOf(second)?.isStrict ? undefined : this.#options.probe;
  }
}

/** A machine's own account of its state also covers private fields, timers, events and effects. */
export const ownDigest = (
  a: StateMachine,
  b: StateMachine,
  { groupIdx, version = 1 }: Pick<QueryContext, 'groupIdx' | 'version'>,
): ((machine: StateMachine) => Promise<string>) | undefined => {
  if (a.stateHash !== undefined && b.stateHash !== undefined)
    return async (machine) => faithfulJson(await machine.stateHash?.(groupIdx, undefined, { version }));
  if (!isSnapshotMachine(a) || !isSnapshotMachine(b)) return undefined;
  return async (machine) => {
    const hash = createHash('sha256');
    for await (const piece of (machine as typeof a).beginSnapshot(groupIdx, undefined, { version }).bytes)
      hash.update(piece);
    return hash.digest('hex');
  };
};
