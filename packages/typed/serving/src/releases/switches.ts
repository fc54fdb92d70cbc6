/** Takes one machine of one group to the release that the registry has for it (docs/internals/machines.md, "Releases"). */

import type { Definition, Failure, MachineStatus, VersionRecord } from '@gaios/machine';
import { resultOf, type AttemptOptions, type MigrationCost, type SwitchTrial } from '@gaios/handles/internal';
import { CORRECTING_REVISION, revisionAtLevel, revisionOf, SQL_REVISION } from '@gaios/machine/internal';
import type { Release } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import { sleep } from '@gaios/engine/internal';
import {
  type Decision,
  type NodeAnswer,
  type NodeRequest,
  OWN_WORK,
  type KeptRelease,
} from '@gaios/services/internal';
import { LocalTrial, SLOW_MS } from '../machines/trials/local-trial.ts';
import { Upgrader, type Called } from '../machines/upgrader.ts';
import type { Targets } from './targets.ts';

type Pending = NonNullable<MachineStatus['pendingSwitch']>;

/**
 * A restart replays the switches of a machine in memory. Once they add up to `max`, the group makes a checkpoint. Each counts
 * for at least `min`, since a replay has to load its release.
 */
const REPLAY_MS = { min: 125, max: 1_000 };

/** How long the leader leaves its followers to learn of a slow switch. */
const ANNOUNCE_MS = 250;

export class Switches extends Upgrader {
  readonly #targets: Targets;
  readonly #trial: LocalTrial;
  /** What the last review has seen. */
  #seen: {
    readonly definition?: Definition | undefined;
    readonly kept?: KeptRelease | undefined;
    readonly leads?: boolean;
  } = {};
  /** Switches up to this instance were logged, or come from before the start. */
  #loggedUpTo: number;
  #replayMs = 0;
  #isStopped = false;
  /** Why this node has not proposed the switch. */
  #failedCheck: Pending | undefined;
  #voidReason: string | undefined;
  /** The switch that has put this definition in force, so that a status need not read the history. */
  #shown: { readonly definition: Definition; readonly record: VersionRecord | undefined } | undefined;

  constructor(machine: Upgrader['machine'], targets: Targets) {
    super(machine);
    this.#targets = targets;
    this.#loggedUpTo = machine.group.view.chosenUpTo;
    this.#trial = new LocalTrial(machine);
  }

  // Calls

  readyFor(kind: Called, name: string): Definition | undefined {
    const definition = this.machine.isBegun ? this.machine.inForce() : undefined;
    return definition?.find(kind, name) && definition;
  }

  async prepare(kind: Called, name: string, options: AttemptOptions): Promise<Definition> {
    const machine = this.machine;
    await this.begin(options);
    // This replica may lag, and not know of a switch that the caller has seen.
    await machine.read(options);
    return this.prepareAfterRead(kind, name, options);
  }

  protected prepareAfterRead(
    kind: Called,
    name: string,
    _options: AttemptOptions,
  ): Definition | Promise<Definition> {
    const definition = this.machine.inForce() as Definition;
    if (definition.find(kind, name) !== undefined) return definition;
    if (!this.mayCome(kind, name)) definition.member(kind, name);
    throw this.notDeployed(
      `the ${kind} ${name} is only in this node's release, and release ${definition.version} is in force`,
    );
  }

  mayCome(kind: Called, name: string): boolean {
    const { replica } = this.machine;
    const { own } = this.#targets.released;
    const hash = this.inForce?.release?.hash;
    return (
      hash !== own.hash && own.classes.has(replica.smId) && replica.definition.find(kind, name) !== undefined
    );
  }

  get awaitsOwnRelease(): boolean {
    const { own, isTarget } = this.#targets.released;
    const { replica, group } = this.machine;
    const { hash = own.hash } = this.inForce?.release ?? {};
    if (hash === own.hash || !own.classes.has(replica.smId) || group.isLeftOut) return false;
    return !isTarget || this.#pending?.error === undefined;
  }

  async upgradeNow(options: AttemptOptions, decision: Decision): Promise<number> {
    await this.machine.read(options);
    return this.upgradeAfterRead(options, decision);
  }

  /** The other machines and groups follow by themselves, since the whole cluster has one target. */
  protected async upgradeAfterRead(options: AttemptOptions, decision: Decision): Promise<number> {
    await this.within(options, this.#targets.decide(decision));
    await this.#switch(options, decision);
    return this.machine.inForce()?.version ?? 0;
  }

  override async trySwitch(
    request: NodeRequest<'trySwitch'>,
    options: AttemptOptions,
  ): Promise<NodeAnswer<'trySwitch'>> {
    const { hash, to, skipsMigrations, retries } = request;
    const wanted = { release: this.#releaseWith(hash), to };
    const verdict = async (): Promise<SwitchTrial> =>
      skipsMigrations === true
        ? this.#trial.check(wanted)
        : this.#trial.run(wanted, retries === true, options);
    // Only a node that has already made the checks below sends `retries`.
    if (retries !== undefined) return verdict();
    await this.machine.read(options);
    return this.tryAfterRead(verdict, request);
  }

  protected tryAfterRead(
    verdict: () => Promise<SwitchTrial>,
    _request: NodeRequest<'trySwitch'>,
  ): Promise<NodeAnswer<'trySwitch'>> {
    return verdict();
  }

  #releaseWith(hash: string): Release {
    const { own, load } = this.#targets.released;
    if (hash === own.hash) return own;
    if (hash === this.#kept?.hash) return load(this.#kept.bytes, hash);
    throw this.notDeployed('this node runs another release');
  }

  // In the background

  review(): void {
    const [definition, kept, { leads }] = [this.inForce, this.#kept, this.machine.group];
    const seen = this.#seen;
    if (definition === seen.definition && kept === seen.kept && leads === seen.leads) return;
    this.#seen = { definition, kept, leads };
    if (definition?.release !== undefined && definition !== seen.definition) this.switched(definition);
    this.timer.resetWait();
    this.schedule();
  }

  /** Runs a switch of the log. */
  executing<T>(body: () => T): T {
    const { shared, facts, group } = this.machine;
    const expected = group.hasReplayed ? this.#cost : undefined;
    if (expected !== undefined)
      shared.telemetry.log('info', 'a migration begins, and blocks this node', { ...facts, expected });
    const startMs = shared.clock.monotonicMs();
    const result = body();
    this.#replayMs += Math.max(REPLAY_MS.min, shared.clock.monotonicMs() - startMs);
    return result;
  }

  /** A switch in the log was void. */
  failed({ message, cause: error }: Failure): void {
    const { group, shared, facts } = this.machine;
    this.#voidReason = message;
    if (group.hasReplayed)
      shared.telemetry.log('error', 'a switch was void, and the machine stays as it was', {
        ...facts,
        reason: message,
        error,
      });
  }

  stop(): void {
    this.#isStopped = true;
    this.schedule();
  }

  status(): Partial<MachineStatus> {
    const { replica, group } = this.machine;
    const pendingSwitch = this.#pending;
    const pending = pendingSwitch && { pendingSwitch };
    const definition = replica.inForce(group.groupIdx);
    if (definition?.release === undefined) return { version: 0, ...pending };
    if (this.#shown?.definition !== definition)
      this.#shown = { definition, record: replica.history(group.groupIdx).at(-1) };
    const { name, release } = definition;
    const { label, atMs = 0 } = this.#shown.record ?? {};
    return { name, release: { hash: release.hash, ...(label !== undefined && { label }), atMs }, ...pending };
  }

  get #pending(): Pending | undefined {
    const { replica, group } = this.machine;
    const to = this.#kept?.number ?? 0;
    if (to <= this.#version || group.isLeftOut) return undefined;
    if (this.#failedCheck?.to === to && group.leads) return this.#failedCheck;
    if (replica.voidSwitch(group.groupIdx)?.to !== to) return { to, ...(this.#cost && { cost: this.#cost }) };
    return { to, error: this.#voidReason ?? 'the switch was void' };
  }

  protected schedule(): void {
    const { group } = this.machine;
    const isBehind = (this.#kept?.number ?? 0) > this.#version;
    if (this.#isStopped || !group.leads || !(isBehind || this.#isTargetStale)) this.timer.cancel();
    else if (!this.timer.isAttempting) this.timer.set();
  }

  protected advance(): Promise<void> {
    return this.#isTargetStale ? this.#targets.markStale(() => this.#isTargetStale) : this.#switch(OWN_WORK);
  }

  protected switched({ smId, version, release, groups, keyFunctions }: Definition): void {
    const { replica, group, shared, facts } = this.machine;
    const history = replica.history(group.groupIdx);
    if (groups > 0) shared.staticGroups.set(smId, groups);
    else shared.staticGroups.delete(smId);
    if (keyFunctions.size > 0) shared.derivingKeys.add(smId);
    const adoption = history.find(({ isAdoption }) => isAdoption === true);
    if (adoption !== undefined) shared.upgraded(group.groupIdx, adoption.instanceId);
    const { label, instanceId = 0 } = history.at(-1) ?? {};
    if (this.#replayMs >= REPLAY_MS.max && !replica.hasFiles) {
      this.#replayMs = 0;
      shared.wantsCheckpoint(group.groupIdx, instanceId);
    }
    const about = { ...facts, number: version, hash: release?.hash, label, instanceId };
    if (instanceId <= this.#loggedUpTo) return;
    this.#loggedUpTo = instanceId;
    shared.telemetry.log('info', 'a machine has switched to a release', about);
  }

  // Steps

  protected proposeFirstVersion(): Promise<void> {
    return this.#switch(OWN_WORK);
  }

  /** Rejects with MACHINE_MIGRATION_FAILED if the trial fails or the switch is void, and as a proposal does. */
  async #switch(options: AttemptOptions, decision?: Decision): Promise<void> {
    const machine = this.machine;
    const { smId } = machine.replica;
    await machine.read(options);
    const kept = this.#kept;
    if (kept === undefined || kept.number <= this.#version) return;
    const isSlow = (this.#cost?.durationMs ?? 0) >= SLOW_MS;
    if (isSlow && decision !== undefined) {
      await this.within(options, this.#leaveToLeader(kept.number));
      if (kept.number <= this.#version) return;
    }
    const { number: to, hash, bytes, label } = kept;
    const isConfirmed = kept.confirmed.includes(smId);
    const { version, error, needsConfirmation, isInterrupted } = await this.#verdict(kept, options, decision);
    if (version >= to) return;
    if (error !== undefined) throw this.#trialFailed({ to, error, ...(isInterrupted && { isInterrupted }) });
    if (needsConfirmation !== undefined && !isConfirmed)
      throw this.#trialFailed({ to, error: needsConfirmation, needsConfirmation: true });
    this.#failedCheck = undefined;
    const revision = machine.replica.hasFiles ? this.#newRevision(hash) : undefined;
    const entry = machine.encode({ kind: 'switch', version, revision, to, hash, bytes, label, isConfirmed });
    if (isSlow) this.#waitForFollowers();
    // Callers that wait for room would otherwise keep the switch out.
    const { status, value } = await machine.propose(entry, { ...options, waitForRoom: true }, true);
    if (status === 'early') return this.#switch(options);
    if (resultOf('switch', status, value) !== true) throw this.#failure(to, this.#voidReason);
  }

  /**
   * The revision that the switch of a machine on SQLite names, if any. The API level of a release decides about results, so
   * a switch names only a revision that changes none.
   */
  #newRevision(hash: string): number | undefined {
    const { replica, group, isBegun } = this.machine;
    const present = isBegun
      ? revisionOf(replica.header(group.groupIdx))
      : revisionAtLevel(this.#releaseWith(hash).level ?? 1);
    return present < CORRECTING_REVISION || present === SQL_REVISION ? undefined : SQL_REVISION;
  }

  /**
   * Waits while the switch to version `to` is pending, so that the leader proposes it. Only the leader can make all
   * replicas begin a slow migration together.
   */
  async #leaveToLeader(to: number): Promise<void> {
    while (!this.#isStopped && this.#pending?.to === to && this.#pending.error === undefined)
      await sleep(this.machine.shared.clock, ANNOUNCE_MS);
  }

  /** A leader that is blocked cannot announce that the switch is chosen. Its replicas would migrate one after the other. */
  #waitForFollowers(): void {
    const { group, shared } = this.machine;
    const work = group.executor.beginWork();
    work.slices().hold();
    void sleep(shared.clock, ANNOUNCE_MS + 10 * group.tuning.announceDelayMs).then(() => work.end());
  }

  /** The target has passed its trials. A migration needs another trial only after its switch was void. */
  async #verdict(
    kept: KeptRelease,
    options: AttemptOptions,
    decision: Decision | undefined,
  ): Promise<SwitchTrial> {
    const { replica, group, facts } = this.machine;
    const { number: to, hash } = kept;
    const checked = await this.#trial.check({ release: this.#releaseWith(hash), to });
    if (checked.needsTrial !== true || replica.voidSwitch(group.groupIdx)?.to !== to) return checked;
    const isWanted = (): boolean => !this.#isStopped && this.#kept?.number === to && this.#version < to;
    const request = { kind: 'trySwitch', ...facts, hash, to, skipsClass: false } as const;
    const verdict = this.#targets.trials.verdict(request, { decision, isWanted });
    return decision === undefined ? verdict : this.within(options, verdict);
  }

  #trialFailed(failedCheck: Pending): GaiosError {
    const { shared, facts } = this.machine;
    const { to, error } = failedCheck;
    if (this.#failedCheck?.to !== to)
      shared.telemetry.log('error', 'a machine cannot switch to a release', {
        ...facts,
        number: to,
        reason: error,
      });
    this.#failedCheck = failedCheck;
    return this.#failure(to, error);
  }

  #failure(to: number, reason = 'the switch was void'): GaiosError {
    const { replica, facts } = this.machine;
    const detail = `${replica.name} cannot switch to release ${to} in group ${facts.groupIdx}: ${reason}`;
    return new GaiosError('MACHINE_MIGRATION_FAILED', detail, { facts });
  }

  // The state

  /** 0 for a new machine, and for one that cannot be read. */
  get #version(): number {
    const definition = this.inForce;
    return definition?.isStrict === true ? definition.version : 0;
  }

  get #kept(): KeptRelease | undefined {
    return this.#targets.released.registry.keptFor(this.machine.replica.smId);
  }

  get #cost(): MigrationCost | undefined {
    return this.#kept?.costs?.find(({ smId }) => smId === this.machine.facts.smId)?.cost;
  }

  /** The machine cannot take the target's number. Usually, this node's registry only lags. */
  get #isTargetStale(): boolean {
    const { registry } = this.#targets.released;
    const kept = this.#kept;
    if (kept?.number !== registry.number || registry.isTargetStale || this.#version < kept.number)
      return false;
    return this.#version > kept.number || this.inForce?.release?.hash !== kept.hash;
  }
}
