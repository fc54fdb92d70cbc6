/**
 * Takes a class that is not in a release from one version to the next (docs/typed/without-releases.md). It writes into the log only what
 * every voter's running process can execute: the first version of a new machine, the next version, and commands that were
 * added. An old class of 0.2.0, and revision 1 of the rules, are left without anybody's approval.
 */

import { votersOf } from '@gaios/core';
import { type Definition, type MachineStatus, type PendingUpgrade } from '@gaios/machine';
import type { AttemptOptions } from '@gaios/handles/internal';
import { changedKeys, entryVersionOf, REVISION, revisionOf, SQL_REVISION } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import { reasonOf } from '@gaios/engine/internal';
import {
  nodesInWords,
  nodesWhere,
  OWN_WORK,
  withoutSilent,
  type Code,
  type Decision,
  type NodeAnswer,
  type NodeRequest,
  type Survey,
} from '@gaios/services/internal';
import { confirmGroups, confirmGroupsIfPossible, isRefusal } from '../machines/key-groups.ts';
import { codeFor, commonCommands, hasVersion } from '../machines/peer-code.ts';
import { hasManualUpgrade, Upgrader, type Called } from '../machines/upgrader.ts';
import { KEPT_FACTOR, SLOW_MS } from '../machines/trials/local-trial.ts';
import { identityOf } from '../machines/trials/upgrade-trials.ts';

/** Views and feeds run on one node, so the other nodes need not have them. */
const isRead = (kind: Called): boolean => kind === 'view' || kind === 'feed';

export class Upgrades extends Upgrader {
  /** A slow trial can cost this node its connection or its leadership, so its answer is kept for whoever asks next. */
  #slowTrial: { to: string; untilMs: number; answer: NodeAnswer<'tryUpgrade'> } | undefined;
  /** The commands of this version that the log has recorded, as last read. */
  #recorded: { readonly definition: Definition; readonly commands: ReadonlySet<string> } | undefined;
  /** The newest version is in force, with all of its commands, under the newest rules. */
  #isSettled = false;
  #recording: Promise<Survey<Code>> | undefined;
  #led = false;
  #pending: PendingUpgrade | undefined;
  #leaving: Promise<void> | undefined;
  #upgradedAt = 0;

  // Calls

  readyFor(kind: Called, name: string): Definition | undefined {
    const definition = this.machine.isBegun ? this.machine.inForce() : undefined;
    if (definition?.find(kind, name) === undefined || !definition.isStrict) return undefined;
    if (isRead(kind)) return definition;
    return this.#isRecorded(definition, name) ? definition : undefined;
  }

  async prepare(kind: Called, name: string, options: AttemptOptions): Promise<Definition> {
    const machine = this.machine;
    const { all, newest } = machine.replica.versions;
    if (!all.some((each) => each.find(kind, name))) newest.member(kind, name);
    await this.begin(options);
    // This replica may lag, and not know of an upgrade that the caller has seen.
    await machine.read(options);
    if (this.#runsOldClass) await this.#leaveOldClass(options);
    const definition = machine.inForce() as Definition;
    if (definition.find(kind, name) === undefined) {
      const later = all.find((each) => each.version > definition.version && each.find(kind, name));
      if (later === undefined) definition.member(kind, name);
      throw this.notDeployed(
        `the ${kind} ${name} is new in version ${later?.version}, but version ${definition.version} is still in force`,
      );
    }
    if (isRead(kind) || this.#isRecorded(definition, name)) return definition;
    const survey = await this.within(options, this.#record(definition));
    if (this.#isRecorded(definition, name) || machine.inForce() !== definition)
      return machine.upgrader.prepare(kind, name, options);
    const lacking = nodesWhere(survey, (code) => codeFor(code, definition)?.commands.includes(name) !== true);
    throw this.#lackedBy(lacking, name);
  }

  /** A `Machine` or `SqliteMachine` only replays its log. It serves no call, so the first call upgrades it. */
  async #leaveOldClass(options: AttemptOptions): Promise<void> {
    // A migration that has failed is tried again only in the background, since it may take long.
    if (this.#pending?.error === undefined)
      await this.within(
        options,
        (this.#leaving ??= this.advance().finally(() => (this.#leaving = undefined))),
      );
    if (!this.#runsOldClass) return;
    const { error, waitsFor = [] } = this.#pending ?? {};
    const awaited = waitsFor.length > 0 ? `until it is running on ${nodesInWords(waitsFor)}` : 'yet';
    throw this.notDeployed(
      error ?? `the class that replaces its old one cannot take effect ${awaited}`,
      waitsFor,
    );
  }

  #lackedBy(lacking: readonly number[], name: string): GaiosError {
    return this.notDeployed(
      `the command ${name} is new, and cannot be used until its code is running on ${nodesInWords(lacking)}`,
      lacking,
    );
  }

  mayCome(kind: Called, name: string): boolean {
    const version = this.machine.inForce()?.version ?? 0;
    return this.machine.replica.versions.all.some((each) => each.version >= version && each.find(kind, name));
  }

  async upgradeNow(options: AttemptOptions, { without }: Decision): Promise<number> {
    const machine = this.machine;
    await machine.read(options);
    // Otherwise its first call might still give it an old version.
    await this.begin(options);
    for (let next = this.#next; next !== undefined && this.machine.isBegun; next = this.#next) {
      const survey = await this.#survey(without);
      const { waitsFor } = this.#assess(next, survey);
      if (waitsFor.length > 0)
        throw this.notDeployed(
          `version ${next.version} cannot take effect until it is running on ${nodesInWords(waitsFor)}`,
          waitsFor,
        );
      await this.#upgrade(next, survey, options, true);
    }
    if (this.#hasOldRules) await this.#revise(options);
    return machine.inForce()?.version ?? 0;
  }

  // Trials for other groups

  /** Rejects with NOT_DEPLOYED if the trial is not possible yet, and as a read does. */
  async tryUpgrade(
    request: NodeRequest<'tryUpgrade'>,
    options: AttemptOptions,
  ): Promise<NodeAnswer<'tryUpgrade'>> {
    const machine = this.machine;
    const { replica, group } = machine;
    const [from, next] = [request.from, request.to].map((wanted) =>
      replica.versions.all.find((each) => identityOf(each) === wanted),
    );
    // If this process runs the new class in other groups, then this group is not meant to have it.
    if (
      next === undefined &&
      (from === undefined || machine.shared.upgradeTrials.has(replica.smId, request.to))
    )
      return {};
    await machine.read(options);
    return group.executor.between(() => {
      const inForce = machine.inForce();
      if (!this.machine.isBegun || inForce === undefined) return {};
      if (next !== undefined && inForce.version >= next.version) {
        const history = replica.history(group.groupIdx);
        return { isUpgraded: history.some((each) => each.to === next.version && each.from > 0) };
      }
      if (next === undefined || inForce !== from) throw this.notDeployed('it is not ready for this upgrade');
      const { clock } = machine.shared;
      const startMs = clock.monotonicMs();
      if (this.#slowTrial?.to === request.to && startMs < this.#slowTrial.untilMs)
        return this.#slowTrial.answer;
      const answer = this.#rehearse(from, next, request.revision);
      const tookMs = clock.monotonicMs() - startMs;
      const untilMs = startMs + KEPT_FACTOR * tookMs;
      this.#slowTrial = tookMs < SLOW_MS ? undefined : { to: request.to, untilMs, answer };
      return answer;
    });
  }

  #rehearse(from: Definition, next: Definition, least: number): NodeAnswer<'tryUpgrade'> {
    const { replica, group, shared } = this.machine;
    const { groupIdx } = group;
    const revision = Math.max(least, revisionOf(replica.header(groupIdx)));
    try {
      next.rules.prepareUpgrade?.({ groupIdx, nowMs: shared.clock.wallMs(), revision }, from.version, []);
      return {};
    } catch (error) {
      if (!(error instanceof GaiosError) || error.code !== 'MACHINE_MIGRATION_FAILED') throw error;
      return { error: reasonOf(error) };
    }
  }

  // In the background

  review(): void {
    if (this.#isSettled || (!this.machine.isBegun && this.#next === undefined)) return;
    const { group } = this.machine;
    if (group.leads && !this.#led) this.peerUp();
    this.#led = group.leads;
    const definition = this.inForce;
    if (definition !== undefined) {
      if (this.#recorded?.definition !== definition) this.#readRecord(definition);
      this.#isSettled = this.#next === undefined && !this.#hasNewCommands(definition) && !this.#hasOldRules;
    } else if (this.machine.isBegun) return;
    if (!this.#isSettled && !this.timer.isAttempting && !this.timer.isSet) this.timer.set();
  }

  peerUp(): void {
    this.timer.resetWait();
    if (this.timer.isSet) this.timer.set();
  }

  protected schedule(): void {
    this.machine.upgrader.review();
  }

  stop(): void {
    this.#isSettled = true;
    this.timer.cancel();
  }

  status(): Partial<MachineStatus> {
    const { replica, group } = this.machine;
    const versions = replica.versions.all.map(({ version }) => version);
    if (versions.length === 1) return {};
    const { groupIdx, view } = group;
    const replayed = replica
      .history(groupIdx)
      .find((each) => each.from > 0 && each.instanceId >= view.minChosen);
    // A new machine may begin with any version. A replica that has not loaded its state yet looks new, too.
    const oldestVersionNeeded = this.machine.isBegun
      ? (replayed?.from ?? replica.version(groupIdx))
      : (versions[0] as number);
    const own = {
      versions,
      oldestVersionNeeded,
      ...(replayed && { oldestVersionNeededUpTo: replayed.instanceId }),
      ...(!this.machine.isBegun && { version: 0 }),
    };
    const next = this.#next;
    // `static holdUpgrade` keeps the leader from beginning a new machine, but its first call gives it the newest version.
    if (next === undefined || (!this.machine.isBegun && replica.versions.all.some(isManual))) return own;
    return {
      ...own,
      upgrade: this.#pending?.to === next.version ? this.#pending : this.#assess(next, new Map()),
    };
  }

  protected async advance(): Promise<void> {
    const { group } = this.machine;
    const definition = this.machine.inForce();
    if (!group.hasReplayed) return;
    if (definition !== undefined) {
      this.#readRecord(definition);
      if (group.leads && this.#hasNewCommands(definition)) await this.#record(definition);
    }
    if (group.leads && this.#hasOldRules) await this.#revise(OWN_WORK);
    const next = this.#next;
    if (next === undefined) return;
    const { shared, facts, replica, isBegun } = this.machine;
    // The first call may come while a voter is down (`proposeFirstVersion`).
    if (!isBegun && replica.versions.all.some(isManual))
      await shared.peerCode.meet(replica, facts, votersOf(group.view.configuration));
    // An upgrade that this node leaves to an operator may wait for weeks, and the group is to stay silent meanwhile.
    if (this.#assess(next, new Map()).isHeld) return;
    // No call is served until the old class is left, so that waits for no leader, and for no voter or group that is down.
    const isUrgent = this.#runsOldClass;
    const survey = await this.#survey(isUrgent ? votersOf(group.view.configuration) : []);
    const { error: earlier } = this.#pending?.to === next.version ? this.#pending : { error: undefined };
    this.#pending = { ...this.#assess(next, survey), ...(earlier === undefined ? {} : { error: earlier }) };
    if (!(group.leads || isUrgent) || this.#pending.isHeld || this.#pending.waitsFor.length > 0) return;
    try {
      const waitsForGroup = await this.#upgrade(next, survey, OWN_WORK, isUrgent);
      if (waitsForGroup !== undefined) this.#pending = { ...this.#pending, waitsForGroup };
    } catch (error) {
      if (!(error instanceof GaiosError) || !(error.code === 'MACHINE_MIGRATION_FAILED' || isRefusal(error)))
        throw error;
      this.#pending = { ...this.#pending, error: reasonOf(error) };
      this.timer.maximizeWait();

      if (earlier === undefined)
        shared.telemetry.log('error', 'a machine cannot be upgraded', { ...facts, error });
    }
  }

  // Steps

  async #revise(options: AttemptOptions): Promise<void> {
    await this.machine.submit({ kind: 'deployed', commands: [], revision: REVISION }, options, true);
  }

  /**
   * A voter that is down may have any code, but waiting for it would keep a group with a quorum from ever starting. So the
   * machine begins with its lowest version, and moves on when the voter is back. A class with `holdUpgrade` would
   * never move on. It begins low only if the voter was last seen with older code, or with `holdUpgrades`.
   */
  protected async proposeFirstVersion(): Promise<void> {
    const survey = await this.#survey();
    const { replica, group } = this.machine;
    const { newest } = replica.versions;
    // In group 0, a version from before `static groups` would look like one that has data from calls without a key.
    const all = replica.versions.all.filter(
      ({ isStrict, groups }) => isStrict && (group.groupIdx > 0 || groups === newest.groups),
    );
    const answers = [...survey.values()].filter((code) => code !== undefined);
    const shared = all.filter((each) => answers.every((code) => hasVersion(code, each)));
    const hasManualVoter = answers.some(({ holdsUpgrades }) => holdsUpgrades);
    const mayLack = (nodeId: number): boolean => {
      if (!all.some(isManual)) return true;
      const seen = this.machine.shared.peerCode.lastSeen(nodeId, replica.smId);
      return seen !== undefined && (seen.holdsUpgrades || !hasVersion(seen, shared.at(-1) ?? newest));
    };
    const isCareful = hasManualVoter || nodesWhere(survey, (code) => code === undefined).some(mayLack);
    const first = isCareful ? shared[0] : shared.at(-1);
    if (first === undefined) {
      const lacking = nodesWhere(
        survey,
        (code) => code !== undefined && !hasVersion(code, all[0] as Definition),
      );
      throw this.notDeployed(
        `it is new, and cannot start until its code is running on ${nodesInWords(lacking)}`,
        lacking,
      );
    }
    await confirmGroupsIfPossible(this.machine, first);
    const common = { commands: commonCommands(answers, first), revision: SQL_REVISION };
    await this.#propose(first, undefined, common, OWN_WORK);
  }

  /** Resolves with a group if it has proposed nothing, because that group cannot make its trial. */
  async #upgrade(
    next: Definition,
    survey: Survey<Code>,
    options: AttemptOptions,
    isOrdered = false,
  ): Promise<number | undefined> {
    const { all } = this.machine.replica.versions;
    const from = this.machine.isBegun ? all[all.indexOf(next) - 1] : undefined;
    if (next.groups !== (from?.groups ?? 0)) await confirmGroups(this.machine, next, options);
    const revision = SQL_REVISION;
    const blocking =
      from && (await this.machine.shared.upgradeTrials.blockingGroup({ from, next, revision, isOrdered }));
    if (blocking?.error !== undefined) throw this.#failedIn(blocking.groupIdx, blocking.error, next);
    if (blocking !== undefined) return blocking.groupIdx;
    await this.#propose(
      next,
      from,
      { commands: commonCommands([...survey.values()], next), revision },
      options,
    );
    return undefined;
  }

  #failedIn(groupIdx: number, reason: string, { smId, version }: Definition): GaiosError {
    const detail = groupIdx === this.machine.group.groupIdx ? reason : `in group ${groupIdx}, ${reason}`;
    return new GaiosError('MACHINE_MIGRATION_FAILED', detail, { facts: { groupIdx, smId, version } });
  }

  async #propose(
    to: Definition,
    from: Definition | undefined,
    common: { readonly commands: readonly string[]; readonly revision: number },
    options: AttemptOptions,
  ): Promise<void> {
    const machine = this.machine;
    const { executor, groupIdx } = machine.group;
    const entry = await executor.between(() => {
      const isItsTurn = from === undefined ? !this.machine.isBegun : machine.inForce() === from;
      const revision = Math.max(common.revision, revisionOf(machine.replica.header(groupIdx)));
      const at = { groupIdx, nowMs: machine.shared.clock.wallMs(), revision };
      return isItsTurn ? to.rules.prepareUpgrade?.(at, from?.version ?? 0, common.commands) : undefined;
    });
    const version = entryVersionOf(from);
    if (entry !== undefined) await machine.propose(machine.encode({ ...entry, version }), options, true);
  }

  /** Records the commands that all voters have. Returns what they have answered. */
  #record(definition: Definition): Promise<Survey<Code>> {
    const record = async (): Promise<Survey<Code>> => {
      const survey = await this.#survey();
      const commands = commonCommands([...survey.values()], definition).filter(
        (name) => !this.#isRecorded(definition, name),
      );
      const entry = { kind: 'deployed', commands, version: definition.version } as const;
      if (commands.length > 0) await this.machine.propose(this.machine.encode(entry), OWN_WORK, true);
      return survey;
    };
    return (this.#recording ??= record().finally(() => (this.#recording = undefined)));
  }

  /** Asks the voters which code they have. Those in `without` are left out if they do not answer. */
  async #survey(without: readonly number[] = []): Promise<Survey<Code>> {
    const { shared, replica, facts, group } = this.machine;
    const survey = await shared.peerCode.survey(replica, facts, votersOf(group.view.configuration));
    return withoutSilent(survey, (nodeId) => without.includes(nodeId));
  }

  #assess(next: Definition, survey: Survey<Code>): PendingUpgrade {
    const { replica, shared, isBegun } = this.machine;
    const own = shared.peerCode.own(replica);
    const { inForce } = this;
    const hasNewKeys = isBegun && inForce !== undefined && changedKeys(inForce, next) !== undefined;
    const isClassManual = hasNewKeys || (isBegun ? [next] : replica.versions.all).some(isManual);
    const lacks = (code: Code | undefined): boolean =>
      isBegun ? codeFor(code, next)?.previous !== codeFor(own, next)?.previous : !hasVersion(code, next);
    return {
      to: next.version,
      waitsFor: nodesWhere(survey, lacks),
      isHeld:
        !this.#runsOldClass &&
        (isClassManual || [own, ...survey.values()].some((code) => code?.holdsUpgrades === true)),
    };
  }

  // The state

  get #runsOldClass(): boolean {
    return this.machine.isBegun && this.inForce?.isStrict === false;
  }

  get #hasOldRules(): boolean {
    if (this.#isSettled) return false;
    const header = this.machine.peek((replica, at) => replica.header(at));
    return header?.strict !== undefined && revisionOf(header) < REVISION;
  }

  /** The version after the one in force. A machine that nobody calls begins with the newest, so that the others can go. */
  get #next(): Definition | undefined {
    const { all, newest } = this.machine.replica.versions;
    if (!this.machine.isBegun) return all.filter(({ isStrict }) => isStrict).length > 1 ? newest : undefined;
    const definition = this.inForce;
    return definition && all[all.indexOf(definition) + 1];
  }

  #isRecorded(definition: Definition, name: string): boolean {
    if (this.#recorded?.definition === definition && this.#recorded.commands.has(name)) return true;
    return this.#readRecord(definition).has(name);
  }

  #hasNewCommands(definition: Definition): boolean {
    return (
      definition.isStrict && definition.commands.some((name) => this.#recorded?.commands.has(name) !== true)
    );
  }

  /**
   * Reads the record of the version in force, and returns its commands. After an upgrade, a checkpoint is to take the
   * place of the log before it, so that the old class can go.
   */
  #readRecord(definition: Definition): ReadonlySet<string> {
    const { replica, group, shared } = this.machine;
    const record = replica.history(group.groupIdx).find(({ to }) => to === definition.version);
    this.#recorded = { definition, commands: new Set(record?.commands) };
    if (record !== undefined && record.from > 0 && record.instanceId > this.#upgradedAt) {
      this.#upgradedAt = record.instanceId;
      this.peerUp();
      shared.upgraded(group.groupIdx, record.instanceId);
      const facts = { ...this.machine.facts, version: record.to, instanceId: record.instanceId };
      if (group.hasReplayed) shared.telemetry.log('info', 'a new version of a machine is in force', facts);
    }
    return this.#recorded.commands;
  }
}

const isManual = ({ machine }: Definition): boolean => hasManualUpgrade(machine.constructor);
