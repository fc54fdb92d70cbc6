/**
 * The part of one group in audits on this node: collects the results of the machines since the last round, requests the
 * next round when it is due, reports what this replica has found, and decides whether this replica differs. It also
 * has the default comparison, which shares the machine of the audits, and the forks that either finds.
 */

import { createHash, type Hash } from 'node:crypto';
import { AUDIT_SM_ID, EXECUTED_BEFORE, GaiosError, RESERVED_SM_ID, type StateMachine } from '@gaios/sm-base';
import { appended, NONE, votersOf, withoutFirst } from '@gaios/core';
import { whileReadable } from '@gaios/sm-base/internal';
import { checkStateHash } from '../api/machine-results.ts';
import type { CallOptions } from '../api/types.ts';
import { encodeResult } from '../execution/result-bytes.ts';
import { keepLatest } from '../util/lists.ts';
import { AuditMachine, type AuditHooks, type AuditRound } from './audit-machine.ts';
import { Comparison } from './comparison.ts';
import type { ComparisonValue } from './comparison-values.ts';
import { Confirmations } from './confirmations.ts';
import { AUDIT, Forks } from './forks.ts';
import { proposeAuditValue } from './propose.ts';
import type { AuditedCheckpoints, AuditParts } from './types.ts';
import { completed, keptState, type AuditValue, type Finding, type GotResults } from './values.ts';
import { differences, isConfirmed, nameOf, type Verdict } from './verdict.ts';

/** Findings of this process that are kept for comparison. */
const OWN_KEPT = 4;
const NOTHING: Finding = { results: '', states: {} };
/** Stands for a result that has no bytes (execution/result-bytes.ts). */
const NOT_ENCODABLE = Uint8Array.of(255);

export class GroupAudit implements AuditHooks {
  readonly machine = new AuditMachine(() => votersOf(this.#parts.group.membership.machine.configuration));
  readonly confirmations: Confirmations;
  readonly forks: Forks;
  readonly comparison: Comparison;
  readonly #parts: AuditParts;
  /** Undefined: there was no result since the last round. */
  #results: Hash | undefined;
  #count = 0;
  /** Whether this process has executed all operations since the last round, or since the beginning. */
  #isWhole = true;
  readonly #own = new Map<number, Finding>();
  /**
   * The instance at which this replica was found to differ. When it has received the state of the others, its own
   * reports of rounds up to that instance do not apply any more (`#repairedUpTo`).
   */
  #differedAt = 0;
  #repairedUpTo = 0;
  /**
   * Values to propose once their instances are executed. A replica that was behind may pass several rounds in a row.
   */
  #unsaid: readonly AuditValue[] = NONE;
  #isAsked = false;
  /** For each round, the differences that were reported to the user. */
  readonly #reported = new Map<number, Set<string>>();
  readonly #startedMs: number;
  #checkpoints: AuditedCheckpoints | undefined;
  /** Whether an operator has chosen the state of this replica since its start. */
  #wasKept = false;

  constructor(parts: AuditParts) {
    this.#startedMs = parts.clock.wallMs();
    this.#parts = parts;
    this.confirmations = new Confirmations(parts.group, parts.self.nodeId, parts.clock);
    this.forks = new Forks(parts);
    this.comparison = new Comparison(parts, this.forks);
    this.machine.hooks = this;
  }

  /** Call before the group executes anything. */
  attach(checkpoints: AuditedCheckpoints): void {
    this.#checkpoints = checkpoints;
    this.forks.attach(checkpoints);
    this.comparison.attach(checkpoints);
  }

  /** Whether this node takes part. */
  get isOn(): boolean {
    return this.#parts.group.tuning.auditInterval > 0;
  }

  /** Call for each executed operation of any machine. */
  executed(smId: number, result: unknown): void {
    if (smId === 0 || smId >= RESERVED_SM_ID) return;
    this.#count++;
    if (result === EXECUTED_BEFORE) this.#isWhole = false;
    if (!this.#isWhole) return;
    this.#results ??= createHash('sha256');
    this.#results.update(encodeResult(result) ?? NOT_ENCODABLE);
  }

  /** A checkpoint was installed in place of what this process has executed. */
  restored(): void {
    this.#isWhole = false;
    this.#own.clear();
    this.#repairedUpTo = this.#differedAt;
    this.confirmations.restored();
    this.comparison.restored();
    this.forks.restored();
  }

  /** That checkpoint came from another node. */
  replaced(): void {
    // The trial lasts a whole interval, so that the cause can show again.
    if (this.forks.isForked) this.comparison.schedule.beginTrial(1);
    this.forks.replaced();
  }

  /** An earlier process was found to differ, and ended before it had received the state of the others. */
  beginStopped(instanceId: number): void {
    this.forks.beginStopped(instanceId, (smId) => this.comparison.machines.get(smId)?.code);
  }

  /** The operator says that this replica's state is right. Resolves when it executes again. */
  keep(): Promise<void> {
    this.#repairedUpTo = this.#parts.group.view.chosenUpTo;
    this.#wasKept = true;
    this.comparison.overruled();
    return this.forks.keep();
  }

  /** Records in the log that the state was kept. Call after `keep`. */
  async recordKept(options: CallOptions): Promise<void> {
    await this.#parts.group.proposals.propose(keptState(), { ...options, waitForRoom: true });
  }

  /**
   * The log before this instance does not lead to the chosen state. So the replicas delete that log. A replica that has
   * learned it nonetheless, for example from an earlier Gaios, drops its state and loads a later checkpoint.
   */
  kept(instanceId: number, atMs: number): void {
    if (this.#checkpoints?.areOffered !== true) return;
    if (this.#wasKept || this.#wasBeyond(instanceId) || !this.#hasMissed(instanceId, atMs))
      return this.#checkpoints.replaceLog(instanceId);
    const { groupIdx } = this.#parts.group;
    const detail = `an operator has resolved a fork at instance ${instanceId} without this replica, which now loads the chosen state`;
    throw new GaiosError('REPLICA_DIFFERS', detail, { facts: { groupIdx, instanceId } });
  }

  /**
   * Whether this replica was absent when an instance was chosen. The members show that for a new disk. Only the time shows
   * it for a member that was down, or that has left the group and returned.
   */
  #hasMissed(instanceId: number, atMs: number): boolean {
    const { group, self, replayTo } = this.#parts;
    const { members } = group.membership.machine.configuration;
    const wasMember = members.some(({ storageId }) => storageId === self.storageId);
    return !wasMember || (instanceId > replayTo && atMs < this.#startedMs);
  }

  /** Further instances were executed. */
  progressed(): void {
    const { tuning, leads } = this.#parts.group;
    this.comparison.schedule.progressed();
    this.comparison.stateRounds.progressed();
    this.comparison.stateTrial.review();
    const results = this.confirmations.take();
    if (results !== undefined) void this.#propose(results);
    if (this.#unsaid.length > 0) {
      const unsaid = this.#unsaid;
      this.#unsaid = NONE;
      for (const found of unsaid) void this.#propose(found);
    }
    if (!this.isOn || this.#count < tuning.auditInterval || this.#isAsked || !leads) return;
    this.#isAsked = true;
    void this.#propose({ kind: 'look' });
  }

  inspect(instanceId: number): void | Promise<void> {
    const results = this.#isWhole ? (this.#results ?? createHash('sha256')).digest('hex') : '';
    this.#results = undefined;
    this.#isWhole = true;
    this.#count = 0;
    this.#isAsked = false;
    if (!this.isOn) return;
    const { machines, executor } = this.#parts.group;
    // A machine with a state of its own may be ahead of the log that is executed again. If it contains everything before
    // this instance, it may also contain a part of it.
    const isAhead = ({ smId }: StateMachine): boolean => executor.contains(smId, instanceId - 1);
    const hashing = machines.users().filter((each) => each.stateHash !== undefined && !isAhead(each));
    if (hashing.length === 0) return this.#found(instanceId, { results, states: {} });
    return this.#statesOf(hashing).then((states) => this.#found(instanceId, { results, states }));
  }

  heard(round: AuditRound, verdict: Verdict, instanceId: number): void {
    const { replayTo, self, group } = this.#parts;
    if (instanceId > replayTo) this.#emitDivergences(round, verdict);
    if (instanceId > replayTo && round.instanceId > this.#repairedUpTo) this.#noteSplit(round, verdict);
    const found = differences(this.#mine(round), verdict);
    const isRepaired = round.instanceId <= this.#repairedUpTo || round.differing.has(self.storageId);
    if (found.length === 0 || isRepaired || this.#wasBeyond(instanceId)) return;
    this.#differedAt = instanceId;
    this.forks.stoppedByAudit(round.instanceId);
    const { groupIdx } = group;
    const facts = { groupIdx, instanceId: round.instanceId, differences: found };
    const detail = `at instance ${round.instanceId} this replica differs from a majority in ${found.join(', ')}`;
    throw new GaiosError('REPLICA_DIFFERS', detail, { facts });
  }

  results(results: GotResults): void {
    this.confirmations.heard(results);
  }

  compared(value: ComparisonValue, instanceId: number): void | Promise<void> {
    if (value.kind === 'compare') return this.comparison.compare(value, instanceId);
    if (value.kind === 'hashes') this.comparison.heard(value, instanceId);
    else this.forks.heard(value, instanceId);
  }

  /** Without a majority all go on. That is a fork until a later audit finds one for all that this replica has. */
  #noteSplit({ instanceId }: AuditRound, verdict: Verdict): void {
    const mine = this.#own.get(instanceId);
    if (mine === undefined) return;
    const verdicts = [{ aspect: AUDIT, kind: 'split', majority: [] }] as const;
    if (verdict.open.length > 0)
      this.forks.split({ smId: AUDIT_SM_ID, machine: undefined, instanceId, verdicts });
    else if (isConfirmed(mine, verdict)) this.forks.agreed(AUDIT_SM_ID, AUDIT, instanceId);
  }

  /**
   * What this replica has found in a round. Where this process has not executed everything itself, its state is that of
   * the process before it, and so that process's report applies. The report of a former disk does not: the new disk was
   * rebuilt from the state of others.
   */
  #mine({ instanceId, reports }: AuditRound): Finding {
    const { nodeId, storageId } = this.#parts.self;
    const report = reports.get(nodeId);
    const said = report?.storageId === storageId ? report : NOTHING;
    return completed(this.#own.get(instanceId) ?? NOTHING, said);
  }

  /**
   * Whether all machines that keep a state of their own contain that instance. Then this replica has already differed and
   * stopped there, and has continued with the state of the others.
   */
  #wasBeyond(instanceId: number): boolean {
    const { machines, executor } = this.#parts.group;
    const kept = machines.users().filter(({ smId }) => executor.contains(smId, 1));
    return kept.length > 0 && kept.every(({ smId }) => executor.contains(smId, instanceId));
  }

  #found(instanceId: number, finding: Finding): void {
    keepLatest(this.#own, instanceId, finding, OWN_KEPT);
    const { replayTo, self } = this.#parts;
    const { nodeId, storageId } = self;
    if (instanceId <= replayTo) return;
    this.#unsaid = appended(this.#unsaid, { kind: 'found', nodeId, storageId, instanceId, ...finding });
    if (this.#unsaid.length > OWN_KEPT) this.#unsaid = withoutFirst(this.#unsaid);
  }

  async #statesOf(machines: readonly StateMachine[]): Promise<Record<string, string>> {
    const { group, telemetry } = this.#parts;
    const { groupIdx } = group;
    const states: Record<string, string> = {};
    for (const machine of machines) {
      try {
        const at = { version: group.executor.declarationOf(machine.smId).version };
        const hash = await group.executor.inSlices((slices) =>
          whileReadable(machine, () => machine.stateHash?.(groupIdx, slices, at)),
        );
        if (hash === undefined) continue;
        const bytes = checkStateHash(hash, { groupIdx, smId: machine.smId });
        states[machine.smId] = createHash('sha256').update(bytes).digest('hex');
      } catch (error) {
        const facts = { groupIdx, smId: machine.smId, error };
        telemetry.log('warn', 'stateHash of a machine failed; the audit continues without it', facts);
      }
    }
    return states;
  }

  /**
   * Emits each difference once: for the nodes that differ from a majority, and for aspects in which there is no
   * majority.
   */
  #emitDivergences({ instanceId, reports }: AuditRound, verdict: Verdict): void {
    const { group, telemetry } = this.#parts;
    const { groupIdx } = group;
    const reported = this.#reported.get(instanceId) ?? new Set();
    keepLatest(this.#reported, instanceId, reported, OWN_KEPT);
    const tell = (nodeId: number, found: readonly string[]): void => {
      const key = `${nodeId} ${found.join()}`;
      if (found.length === 0 || reported.has(key)) return;
      reported.add(key);
      telemetry.emit('auditDivergence', { groupIdx, instanceId, nodeId, differences: found });
    };
    for (const [nodeId, report] of reports) tell(nodeId, differences(report, verdict));
    tell(0, verdict.open.map(nameOf));
  }

  /** Proposes a value only once. If it is lost, this replica is not compared. */
  async #propose(value: AuditValue): Promise<void> {
    const end = await proposeAuditValue(this.#parts, value);
    if (value.kind === 'look' && typeof end !== 'number') this.#isAsked = false;
  }
}
