/**
 * Checks one group before a deployment (docs/debugging.md). It compares the deployed module with the new one:
 *
 * 1. over as much of the log as can be replayed, and through the migrations and upgrades at its end;
 * 2. from the newest checkpoint, as a node will start;
 * 3. with the commands from before the oldest checkpoint.
 *
 * If the deployed module stalls the group, the comparison ends before that command. The new one must execute the rest alone.
 */

import { contentsOf, inSlices, type StateMachine } from '@gaios/sm-base';
import { versionOf } from '@gaios/sm-base/internal';
import {
  classNameOf,
  faithfulJson,
  hasLaterStart,
  makeMachines,
  thrownText,
  withReplay,
  type Command,
  type Replay,
} from '@gaios/backups/restore/internal';
import { stateOf } from '../log/inspect.ts';
import { typedOf } from '../plugin.ts';
import type { TypedMachine } from '../typed-hooks.ts';
import { compareVersions, ownDigest } from './compare.ts';
import { earlierCommands } from './earlier-commands.ts';
import { isMigrated, loadStateOf } from './migration.ts';
import type { Compared, CompareOptions, Difference, GroupCheckOptions, Pair } from './types.ts';

/** A command at which the deployed module throws, and which the new one executes. */
export interface FixedStall {
  readonly command: Command;
  readonly thrown: unknown;
}

/** Rejects with CommandThrows if the new module ends one stall, and then meets another. */
export const checkGroup = async (
  options: GroupCheckOptions,
): Promise<Compared & { readonly fixed?: FixedStall }> => {
  const compared = await compareGroup(options);
  const fixed = fixedStallOf(compared, options);
  if (fixed === undefined) return compared;
  const to = fixed.command.instanceId - 1;
  const before = await compareGroup({ ...options, from: Math.min(options.from, to), to });
  if (before.difference !== undefined) return before;
  await withReplay({ ...options, from: to }, options.modules[1], async (replay) => {
    for await (const _ of replay.run());
  });
  return { ...before, fixed };
};

/** If some node has got past the command, it has an outcome, and the new module may give it another one. */
const fixedStallOf = (
  { difference, command, isOutOfPlace }: Compared,
  { folder, log }: GroupCheckOptions,
): FixedStall | undefined => {
  if (difference?.kind !== 'result' || command === undefined || isOutOfPlace) return undefined;
  const [deployed] = difference.outcomes;
  const executedUpTo = Math.max(
    folder.executedUpTo?.(log.groupIdx) ?? 0,
    ...log.checkpoints.map(({ manifest }) => manifest.instanceId),
  );
  return 'thrown' in deployed && executedUpTo < command.instanceId ? { command, ...deployed } : undefined;
};

/** Returns the comparison that has found a difference, or else the first. */
const compareGroup = async (given: GroupCheckOptions): Promise<Compared> => {
  const { log, to, coverage, hasFrom } = given;
  const atStart: CompareOptions['atStart'] = ([, { machines }], smIds) => {
    for (const smId of smIds) typedOf(machines.get(smId))?.watchHandlers(coverage);
  };
  const options = { ...given, atStart };
  const whole = await compareVersions({
    ...options,
    atEnd: (replays, smIds) => checkEnd(given, replays, smIds),
  });
  if (whole.difference !== undefined) return whole;
  const { startsAfter, commandsOf } = whole;
  for (const each of coverage.machines) each.commands += commandsOf.get(each.smId) ?? 0;
  if (hasLaterStart(options, startsAfter)) {
    const restarted = await compareVersions({ ...options, from: to });
    if (restarted.difference !== undefined) return restarted;
  }
  if (startsAfter === 0 || hasFrom || given.folder.kind === 'backup') return whole;
  coverage.omit(
    'The history of {groups} before the oldest checkpoint can no longer be replayed.',
    log.groupIdx,
  );
  if (log.meta.minChosen > startsAfter) return whole;
  const earlier = await compareVersions({ ...options, operations: (first) => earlierCommands(log, first) });
  return earlier.difference === undefined ? whole : earlier;
};

const checkEnd = async (
  options: GroupCheckOptions,
  replays: Pair<Replay>,
  smIds: readonly number[],
): Promise<Difference | undefined> => {
  noteOthers(options, replays, smIds);
  for (const smId of smIds) {
    const found = await new MachineCheck(options, replays, smId).run();
    if (found !== undefined) return { kind: 'upgrade', smId, ...found };
  }
  return undefined;
};

const noteOthers = (
  { coverage, modules }: GroupCheckOptions,
  replays: Pair<Replay>,
  smIds: readonly number[],
): void => {
  for (const [side, { machines }] of replays.entries())
    for (const machine of machines.users().filter(({ smId }) => !smIds.includes(smId))) {
      if (typedOf(machine)?.usesReleases) continue;
      const isInBoth = replays.every((each) => each.machines.get(machine.smId) !== undefined);
      const why = isInBoth ? 'was left out by --machine' : `is only in ${modules[side]?.name}`;
      if (!isInBoth || side === 1) coverage.omit(`${classNameOf(machine)} (machine ${machine.smId}) ${why}.`);
    }
};

type Problem = Pick<Extract<Difference, { kind: 'upgrade' }>, 'message' | 'sides'>;

/** Takes one machine from the end of the log to what the nodes will serve after the deployment. */
class MachineCheck {
  readonly #options: GroupCheckOptions;
  readonly #old: StateMachine;
  readonly #next: StateMachine;
  readonly #name: string;
  readonly #startsAfter: number;
  readonly #at: Readonly<Record<'groupIdx' | 'gid' | 'instanceId' | 'nowMs' | 'version', number>>;

  constructor(options: GroupCheckOptions, [first, second]: Pair<Replay>, smId: number) {
    const { groupIdx, gid } = options.log;
    this.#options = options;
    this.#old = first.machines.get(smId)!;
    this.#next = second.machines.get(smId)!;
    this.#name = classNameOf(this.#next);
    this.#startsAfter = first.startsAfter;
    this.#at = {
      groupIdx,
      gid,
      instanceId: options.to,
      nowMs: Math.max(first.nowMs, Date.now()),
      version: first.versionOf(smId),
    };
  }

  async run(): Promise<Problem | undefined> {
    const { groupIdx } = this.#at;
    this.#options.coverage.of(this.#next).groups.push(groupIdx);
    const before = typedOf(this.#old)?.inForce(groupIdx);
    const typed = typedOf(this.#next);
    let after: object | undefined;
    try {
      after = typed?.inForce(groupIdx);
    } catch (error) {
      return {
        message: `A node would refuse to serve ${this.#name} in group ${groupIdx}: ${thrownText(error)}`,
      };
    }
    this.#noteOmissions(before, after);
    const change = typed?.compareClass(this.#old, groupIdx, this.#options.coverage);
    if (change !== undefined) return { message: change };
    return (
      (await this.#migrate()) ?? (typed?.isStrict && !typed.usesReleases ? this.#upgrade(typed) : undefined)
    );
  }

  #noteOmissions(before: object | undefined, after: object | undefined): void {
    const { coverage, probe, sharesClass } = this.#options;
    const name = this.#name;
    if (after === undefined && versionOf(this.#next) > this.#at.version)
      coverage.omit(`No command has run under version ${versionOf(this.#next)} of ${name}, which is new.`);
    const [one, other] = [before ?? this.#old, after ?? this.#next];
    const hasSameSource = String(one.constructor) === String(other.constructor);
    if (
      one.constructor === other.constructor ||
      (hasSameSource && sharesClass?.(one.constructor.name) === true)
    )
      coverage.omit(
        `Both modules import the same class ${classNameOf(other)}, ` +
          'so changes to that class cannot be detected. Give a copy of the deployed release as the first module.',
      );
    if (probe !== undefined && !typedOf(this.#next)?.isStrict)
      coverage.omit(`For ${name}, only the results and the value of --view or --print were compared.`);
    else if (ownDigest(this.#old, this.#next, this.#at) === undefined)
      coverage.omit(`${name} has neither stateHash nor snapshots, so its private fields were not compared.`);
  }

  /** One node migrates its state, and another replays the log under the new code. Both must get the same state. */
  async #migrate(): Promise<Problem | undefined> {
    const { folder, log, modules, coverage, probe } = this.#options;
    const { groupIdx } = log;
    if (!isMigrated(this.#old, this.#next)) return undefined;
    coverage.of(this.#next).migrated.push(groupIdx);
    const what = `The migration of ${this.#name} in group ${groupIdx}`;
    const made = await makeMachines(folder, log, modules[1]);
    try {
      const migrated = made.machines.get(this.#next.smId)!;
      try {
        await loadStateOf(this.#old, migrated, this.#at);
      } catch (error) {
        return { message: `${what} fails: ${thrownText(error)}` };
      }
      if (probe !== undefined) return await this.#compareProbes(migrated, what);
      if (this.#startsAfter > 0) this.#noteUnseen();
      if (hashOf(migrated, groupIdx) === hashOf(this.#next, groupIdx)) return undefined;
      const side = (name: string, machine: StateMachine): readonly [string, string] => [
        name,
        faithfulJson(stateOf(machine, groupIdx)),
      ];
      return {
        message: `${what} does not give the state that the new code builds from the log, so replicas would differ.`,
        sides: [side('migrated', migrated), side('replayed', this.#next)],
      };
    } finally {
      await made.close();
    }
  }

  async #upgrade(typed: TypedMachine): Promise<Problem | undefined> {
    const { coverage, probe } = this.#options;
    const { groupIdx } = this.#at;
    const what = `The upgrade of ${this.#name} in group ${groupIdx}`;
    let upgraded;
    try {
      upgraded = await typed.upgrade(this.#at);
    } catch (error) {
      return { message: `${what} fails: ${thrownText(error)}` };
    }
    if (upgraded?.from === 0) return undefined;
    if (upgraded !== undefined) {
      coverage.of(this.#next).upgrades.push({ groupIdx, ...upgraded });
      coverage.omit(`No command has run under version ${upgraded.to} of ${this.#name}, which is new.`);
      if (probe === undefined) this.#noteUnseen();
    }
    const change = upgraded === undefined ? `The new code of ${this.#name} in group ${groupIdx}` : what;
    return this.#compareProbes(this.#next, change);
  }

  async #compareProbes(after: StateMachine, what: string): Promise<Problem | undefined> {
    const { probe } = this.#options;
    if (probe === undefined) return undefined;
    const [a, b] = [
      faithfulJson(await probe(this.#old, this.#at)),
      faithfulJson(await probe(after, this.#at)),
    ];
    const sides = [
      ['before', a],
      ['after', b],
    ] as const;
    return a === b ? undefined : { message: `${what} changes the value of --view or --print.`, sides };
  }

  #noteUnseen(): void {
    this.#options.coverage.omit(
      `Whether the migration of ${this.#name} keeps your data. Add --view NAME to compare a view before and after it.`,
    );
  }
}

/** As nodes compare states: the order of keys and the text of a schema do not count. */
const hashOf = (machine: StateMachine, groupIdx: number): unknown => {
  const hashing = contentsOf(machine, groupIdx)?.present();
  return hashing === undefined ? faithfulJson(stateOf(machine, groupIdx)) : inSlices(hashing, undefined);
};
