/**
 * Runs the commands of a log under the deployed code and under a new release, and finds the first that only the new release
 * fails. Their results may differ, since that is what a release is for.
 *
 * Both replays switch as early as they can, so that each command meets the data that it met in the cluster.
 */

import {
  commandsOf,
  decodeEntry,
  replicaOf,
  type CommandEntry,
  type CommandsEntry,
  type Definition,
  type Entry,
  type Failure,
  type MachineReplica,
} from '@gaios/machine';
import { NO_OBSERVER, partsOf, rewriteEntry, type Release } from '@gaios/machine/internal';
import { NO_BYTES, printable, type StateMachine } from '@gaios/sm-base';
import { thrownText, withReplay, type Operation, type Replay } from '@gaios/backups/restore/internal';
import {
  earlierCommands,
  type Compared,
  type GroupCheckOptions,
  type Pair,
} from '@gaios/cli-base/tools/internal';
import { expectHandlers, watchHandlers } from './handlers.ts';
import { checkSwitch, switchTo, type SwitchOptions } from './switch.ts';

export interface RecentOptions extends GroupCheckOptions {
  /** The new one. */
  readonly release: Release;
}

/** What a machine runs at the end of the log. */
export interface Deployed {
  readonly version: number;
  /** Undefined for a class. */
  readonly release: Release | undefined;
}

/** 0: the deployed code. 1: the new release. */
type Side = 0 | 1;

/**
 * A placeholder for an omitted part of a shared entry. Skips refer to parts by index, so the later parts must not move.
 * No handler runs for it, because its empty argument cannot be decoded.
 */
const LEFT_OUT: CommandsEntry = {
  kind: 'commands',
  commands: [{ kind: 'command', name: '', argument: NO_BYTES, session: '', number: 0, floor: 0 }],
};

export const runRecentCommands = (
  given: RecentOptions,
  deployed: ReadonlyMap<number, Deployed>,
): Promise<Compared> => {
  const options = { ...given, warn: () => {} };
  const module = options.modules[1];
  return withReplay(options, module, (old) =>
    withReplay(options, module, (next) => runBoth(options, [old, next], deployed)),
  );
};

/** Spares a second run of the migrations. `switched` has the latest state under the new release. */
export const runOnLatestState = (
  given: RecentOptions,
  deployed: ReadonlyMap<number, Deployed>,
  switched: Replay,
): Promise<Compared> => {
  const options = { ...given, from: given.to, warn: () => {} };
  return withReplay(options, options.modules[1], async (old) => {
    for await (const _ of old.run());
    return runBoth(options, [old, switched], deployed, true);
  });
};

const runBoth = async (
  options: RecentOptions,
  replays: Pair<Replay>,
  deployed: ReadonlyMap<number, Deployed>,
  isLatest = false,
): Promise<Compared> => {
  const [old] = replays;
  const runs = new Map(
    [...deployed].map(([smId, each]) => [smId, new MachineRun(options, replays, smId, each)]),
  );
  const counts = (): Compared => {
    const byMachine = new Map([...runs].map(([smId, { commands }]) => [smId, commands]));
    const commands = [...byMachine.values()].reduce((sum, each) => sum + each, 0);
    return {
      startsAfter: old.startsAfter,
      commands,
      comparisons: commands,
      equalAfter: commands,
      commandsOf: byMachine,
    };
  };
  async function* operations(): AsyncGenerator<Operation, void> {
    if (isLatest) {
      for (const run of runs.values()) run.switched(options.to + 1);
      if (options.folder.kind !== 'backup') yield* earlierCommands(options.log, old, options.to);
      return;
    }
    yield* old.operations();
    for (const run of runs.values()) await run.switch({ instanceId: options.to + 1, nowMs: old.nowMs });
    if (!options.hasFrom && options.folder.kind !== 'backup') yield* earlierCommands(options.log, old);
  }
  for await (const operation of operations()) {
    const { smId, loggedAt } = operation;
    const failure = await runs.get(smId)?.execute(operation);
    if (failure === undefined) continue;
    const message = failure.cause === undefined ? printable(failure.message) : thrownText(failure.cause);
    const difference = { kind: 'failure', smId, name: failure.name, message } as const;
    return {
      ...counts(),
      difference,
      command: await old.describe(operation),
      isOutOfPlace: loggedAt !== undefined,
    };
  }
  const ran = counts();
  for (const [smId, count] of ran.commandsOf)
    options.coverage.of(replays[1].machines.get(smId)!).commands += count;
  return ran;
};

/** One machine in both replays. */
class MachineRun {
  /** How many have run under the new release. */
  commands = 0;
  readonly #options: RecentOptions;
  readonly #replays: Pair<Replay>;
  readonly #machines: Pair<StateMachine>;
  readonly #deployed: Deployed;
  readonly #ranInPlace = new Set<string>();
  #hasSwitched = false;
  /** The switches need instances too, so the machines count their own. */
  #instanceId = 0;
  /** A migration may fail on an earlier state. It is tried again under the next version, or halfway to the end of the log. */
  #tried = { version: 0, againAt: Infinity };

  constructor(options: RecentOptions, replays: Pair<Replay>, smId: number, deployed: Deployed) {
    this.#options = options;
    this.#replays = replays;
    this.#machines = [replays[0].machines.get(smId)!, replays[1].machines.get(smId)!];
    this.#deployed = deployed;
  }

  /** Resolves with the failure that only the new release has. */
  async execute(operation: Operation): Promise<Failure | undefined> {
    const { value, instanceId, loggedAt } = operation;
    const { coverage, log } = this.#options;
    const isDue = this.#versionOf(0) !== this.#tried.version || instanceId >= this.#tried.againAt;
    if (isDue && loggedAt === undefined) await this.switch(operation);
    const entry = decodeEntry(value);
    if (!this.#hasSwitched && commandsOf(entry).length > 0)
      coverage.omit(
        'The oldest commands of {groups}: the state of their time cannot switch to the release.',
        log.groupIdx,
      );
    if (this.#versionOf(0) < this.#deployed.version) return this.#executeBoth(operation, [value, value]);
    if (entry?.version === undefined || ['switch', 'upgrade', 'deployed'].includes(entry.kind))
      return undefined;
    const entries =
      partsOf(entry).length > 0 ? await this.#admitAll(entry, loggedAt === undefined) : [entry, entry];
    if (entries === undefined) return undefined;
    const valueOf = (side: Side): Uint8Array =>
      rewriteEntry(value, { ...entries[side], version: this.#versionOf(side) });
    return this.#executeBoth(operation, [valueOf(0), valueOf(1)]);
  }

  /** By way of the deployed release, since the new one may lack the migrations before that. */
  async switch({ instanceId, nowMs }: Pick<Operation, 'instanceId' | 'nowMs'>): Promise<void> {
    if (this.#hasSwitched) return;
    const { log, release, to } = this.#options;
    const { groupIdx } = log;
    const { version, release: deployed } = this.#deployed;
    const [old, next] = this.#machines;
    const at = (): Omit<SwitchOptions, 'release' | 'to'> => ({
      groupIdx,
      instanceId: this.#next(instanceId),
      nowMs,
    });
    if (deployed !== undefined && this.#versionOf(0) < version) {
      const step = { release: deployed, to: version, ...at() };
      const { error, needsConfirmation } = checkSwitch(old, step);
      if ((error ?? needsConfirmation) === undefined)
        for (const each of this.#machines) await switchTo(each, step);
    }
    this.#tried = { version: this.#versionOf(0), againAt: Math.floor((instanceId + to) / 2) + 1 };
    if (this.#tried.version < version) return;
    const step = { release, to: version + 1, ...at() };
    if ((await switchTo(next, step)) === undefined) this.switched(step.instanceId);
  }

  switched(instanceId: number): void {
    this.#hasSwitched = true;
    this.#instanceId = instanceId;
    const [{ coverage }, definition] = [this.#options, this.#definitionOf(1)];
    // All handlers of the new release should run.
    watchHandlers(coverage, definition);
    expectHandlers(coverage, definition);
  }

  async #admitAll(entry: Entry, isInPlace: boolean): Promise<Pair<Entry> | undefined> {
    if (entry.kind === 'commands') return this.#admit(entry, isInPlace);
    const admitted: (Pair<CommandsEntry> | undefined)[] = [];
    for (const part of partsOf(entry)) admitted.push(await this.#admit(part, isInPlace));
    const entryOf = (side: Side): Entry => ({
      kind: 'shared',
      parts: admitted.map((both) => both?.[side] ?? LEFT_OUT),
    });
    return admitted.some((both) => both !== undefined) ? [entryOf(0), entryOf(1)] : undefined;
  }

  /** The commands that a node would accept under both, each with the argument that it would put into the log. */
  async #admit(entry: CommandsEntry, isInPlace: boolean): Promise<Pair<CommandsEntry> | undefined> {
    const [old, next]: Pair<CommandEntry[]> = [[], []];
    for (const command of entry.commands) {
      const { name } = command;
      // Out of place, a command may fail only because it has run before.
      if (!isInPlace && this.#ranInPlace.has(name)) continue;
      const argument = await this.#argumentOf(command);
      if (argument === undefined) {
        const what = `${printable(this.#replicaOf(1).name)}.${printable(name)}`;
        this.#options.coverage.omit(`Calls of ${what} that the new release refuses, by name or by schema.`);
        continue;
      }
      old.push(command);
      next.push({ ...command, argument });
      if (this.#hasSwitched && isInPlace) this.#ranInPlace.add(name);
    }
    if (this.#hasSwitched) this.commands += next.length;
    return next.length === 0
      ? undefined
      : [
          { ...entry, commands: old },
          { ...entry, commands: next },
        ];
  }

  /** The log has the output of a schema. That can stand for the input only if the deployed schema leaves it as it is. */
  async #argumentOf({ name, argument }: CommandEntry): Promise<Uint8Array | undefined> {
    if (this.#definitionOf(1).find('command', name) === undefined) return undefined;
    const checked = async (side: Side): Promise<Uint8Array | undefined> => {
      try {
        return await this.#definitionOf(side).check('command', name, argument);
      } catch {
        return undefined;
      }
    };
    const again = await checked(0);
    return again !== undefined && Buffer.compare(again, argument) === 0 ? checked(1) : argument;
  }

  async #executeBoth(operation: Operation, values: Pair<Uint8Array>): Promise<Failure | undefined> {
    const instanceId = this.#next(operation.instanceId);
    const failuresOf = async (side: Side): Promise<Failure[]> => {
      const failures: Failure[] = [];
      this.#replicaOf(side).observer = { ...NO_OBSERVER, failed: (failure) => void failures.push(failure) };
      const outcome = await this.#replays[side].execute({
        ...operation,
        value: values[side],
        instanceId,
        batchIndex: 0,
      });
      if (outcome !== undefined && 'thrown' in outcome)
        throw await this.#replays[side].failure(operation, outcome.thrown);
      return failures;
    };
    const [before, after] = [await failuresOf(0), await failuresOf(1)];
    const countOf = (failures: readonly Failure[], name: string): number =>
      failures.filter((each) => each.name === name).length;
    return after.findLast(({ name }) => countOf(after, name) > countOf(before, name));
  }

  #next(atLeast: number): number {
    return (this.#instanceId = Math.max(this.#instanceId + 1, atLeast));
  }

  #replicaOf(side: Side): MachineReplica {
    return replicaOf(this.#machines[side]) as MachineReplica;
  }

  #versionOf(side: Side): number {
    return this.#replicaOf(side).header(this.#options.log.groupIdx).strict?.version ?? 0;
  }

  #definitionOf(side: Side): Definition {
    return this.#replicaOf(side).inForce(this.#options.log.groupIdx) as Definition;
  }
}
