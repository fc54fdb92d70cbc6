/**
 * Checks one group before a release is deployed (docs/debugging.md). The log and the checkpoints have the deployed code,
 * so only the new one is needed. A copy of the latest state switches to it, and then the commands of the log run under it.
 */

import { encodeValue } from '@gaios/codec';
import { replicaOf, type MachineReplica } from '@gaios/machine';
import { measureCost } from '@gaios/machine/internal';
import { printable, type StateMachine } from '@gaios/sm-base';
import {
  classNameOf,
  faithfulJson,
  isNamed,
  thrownText,
  withReplay,
  type Replay,
} from '@gaios/backups/restore/internal';
import { usesReleases } from '@gaios/plugin/replay/internal';
import type { Compared, Difference } from '@gaios/cli-base/tools/internal';
import { runOnLatestState, runRecentCommands, type Deployed, type RecentOptions } from './recent-commands.ts';
import { checkSwitch, switchTo } from './switch.ts';

export interface ReleaseCheckOptions extends RecentOptions {
  /** Whether the machines have also been compared with those of the deployed module. */
  readonly hasDeployed: boolean;
}

type Problem = Extract<Difference, { kind: 'upgrade' }>;

/** A migration that takes this long is not run again on an earlier state, unless `--from` asks for that. */
const SLOW_MS = 1_000;

export const checkRelease = async (options: ReleaseCheckOptions): Promise<Compared> => {
  const { to, modules } = options;
  const check = new LatestStateCheck(options);
  const onLatest = await withReplay({ ...options, from: to }, modules[1], async (replay) => {
    for await (const _ of replay.run());
    const { startsAfter } = replay;
    const none: Compared = { startsAfter, commands: 0, comparisons: 0, equalAfter: 0, commandsOf: new Map() };
    const difference = await check.run(replay);
    if (difference !== undefined) return { ...none, difference };
    if (check.deployed.size === 0) return none;
    if (check.migratedMs < SLOW_MS || options.hasFrom) return undefined;
    if (options.folder.kind !== 'backup') options.coverage.omit(ON_LATEST, options.log.groupIdx);
    return runOnLatestState(options, check.deployed, replay);
  });
  const ran = onLatest ?? (await runRecentCommands(options, check.deployed));
  return ran.difference === undefined && check.wait !== undefined ? { ...ran, difference: check.wait } : ran;
};

class LatestStateCheck {
  /** The deployed code of each machine that the release changes, by smId. */
  readonly deployed = new Map<number, Deployed>();
  /** Why the switch would wait for an operator. It is told last, since the operator may well mean it. */
  wait: Problem | undefined;
  migratedMs = 0;
  readonly #options: ReleaseCheckOptions;

  constructor(options: ReleaseCheckOptions) {
    this.#options = options;
  }

  async run(replay: Replay): Promise<Problem | undefined> {
    const { machine: wanted, release, coverage, hasDeployed } = this.#options;
    for (const machine of replay.machines.users()) {
      const name = `${classNameOf(machine)} (machine ${machine.smId})`;
      if (wanted !== undefined && !isNamed(machine, wanted))
        coverage.omit(`${name} was left out by --machine.`);
      else if (!usesReleases(machine)) {
        if (!hasDeployed) coverage.omit(`${name} is no part of the release. ${GIVE_DEPLOYED}`);
      } else if (!release.classes.has(machine.smId))
        coverage.omit(`The release lacks ${name}, which stays under its last release.`);
      else {
        const problem = await this.#switch(machine, Math.max(replay.nowMs, Date.now()));
        if (problem !== undefined) return { kind: 'upgrade', smId: machine.smId, ...problem };
      }
    }
    return undefined;
  }

  async #switch(
    machine: StateMachine,
    nowMs: number,
  ): Promise<Pick<Problem, 'message' | 'sides'> | undefined> {
    const { log, release, coverage, hasDeployed } = this.#options;
    const { groupIdx } = log;
    const { smId } = machine;
    const replica = replicaOf(machine) as MachineReplica;
    const covered = coverage.of(machine);
    if (!covered.groups.includes(groupIdx)) covered.groups.push(groupIdx);
    const { version = 0, release: hash, deadLetters = 0 } = replica.header(groupIdx).strict ?? {};
    if (hash === release.hash) {
      coverage.omit(`${covered.name} already runs this release in {groups}.`, groupIdx);
      return undefined;
    }
    const what = `The switch of ${covered.name} in group ${groupIdx}`;
    const step = { release, to: version + 1, groupIdx, instanceId: this.#options.to + 1, nowMs };
    const trial = checkSwitch(machine, step);
    if (trial.error !== undefined) return { message: `${what} fails: ${trial.error}` };
    const old = replica.inForce(groupIdx);
    const before = old && { views: this.#failingViews(replica), probed: await this.#probe(machine) };
    const measure = trial.needsTrial && measureCost();
    const warnings: string[] = [];
    const reason = await switchTo(machine, { ...step, warned: ({ message }) => void warnings.push(message) });
    const cost = measure?.();
    this.migratedMs += cost?.durationMs ?? 0;
    if (reason !== undefined) return { message: `${what} fails: ${reason}` };
    if (old === undefined || before === undefined) {
      const message = `${what} would succeed, but ${warnings.join('. Also, ')}.`;
      if (warnings.length > 0) this.wait ??= { kind: 'upgrade', smId, message };
      return undefined;
    }

    this.deployed.set(smId, { version, release: old.release });
    const added = (replica.header(groupIdx).strict?.deadLetters ?? 0) - deadLetters;
    covered.upgrades.push({
      groupIdx,
      from: version,
      to: step.to,
      deadLetters: added,
      release: release.hash,
      ...(cost && { cost }),
    });
    if (hash === undefined && !hasDeployed)
      coverage.omit(`Whether ${covered.name} is unchanged, as its first release must be. ${GIVE_DEPLOYED}`);
    const reasons = [trial.needsConfirmation ?? [], warnings].flat();
    if (reasons.length > 0) {
      const message = `${what} would wait for \`gaios machine upgrade\`: ${reasons.join('. Also, ')}.`;
      this.wait ??= { kind: 'upgrade', smId, message };
    }
    for (const [name, thrown] of this.#failingViews(replica))
      if (!before.views.has(name))
        return { message: `${what} makes the view ${printable(name)} throw:\n${thrownText(thrown)}` };
    const [a, b] = [before.probed, await this.#probe(machine)];
    if (a === undefined || b === undefined) {
      const advice = 'Add --view NAME to compare a view before and after it.';
      coverage.omit(`Whether the switch of ${covered.name} keeps your data. ${advice}`);
      return undefined;
    }
    const message = `${what} changes the value of --view or --print.`;
    return a === b
      ? undefined
      : {
          message,
          sides: [
            ['before', a],
            ['after', b],
          ],
        };
  }

  /** The log has no views, so only those without an argument can be tried. Returns what they throw, by name. */
  #failingViews(replica: MachineReplica): Map<string, unknown> {
    const { log, coverage } = this.#options;
    const { groupIdx, gid } = log;
    const failing = new Map<string, unknown>();
    for (const [name, member] of replica.inForce(groupIdx)?.members ?? []) {
      if (member.kind !== 'view') continue;
      try {
        if (member.schema === undefined)
          replica.view(groupIdx, { name, argument: encodeValue(undefined), gid });
        else coverage.omit(`The views of ${printable(replica.name)} that take an argument.`);
      } catch (thrown) {
        failing.set(name, thrown);
      }
    }
    return failing;
  }

  async #probe(machine: StateMachine): Promise<string | undefined> {
    const { probe, log, to } = this.#options;
    return (
      probe && faithfulJson(await probe(machine, { groupIdx: log.groupIdx, gid: log.gid, instanceId: to }))
    );
  }
}

const ON_LATEST =
  'The commands of {groups} on the data of their time. They ran on the latest state, since the migration is slow. With --from, it also runs on an earlier state.';
const GIVE_DEPLOYED = 'To compare it, give the deployed module as the first argument.';
