/**
 * The state machine by which the replicas of a group compare their results and states (docs/forks.md, "Audits"). A value in the log makes all replicas inspect their machines after the same operation, which is
 * called a *round* (`'look'` in the log). Each replica then reports through the log what it found. So all replicas see
 * the same reports in the same order.
 *
 * A replica that differs from a majority cannot execute the report that proves it. It stops at that instance, and stops
 * there again after a restart.
 */

import { AUDIT_SM_ID, GaiosError, parseJson, StateMachine, type ExecuteContext } from '@gaios/sm-base';
import type { FrameworkMachine } from '../execution/framework-state.ts';
import type { ComparisonValue } from './comparison-values.ts';
import { encodeJson } from './encoding.ts';
import { completed, decodeAudit, type GotResults, type Report } from './values.ts';
import { differences, verdictOf, type Verdict } from './verdict.ts';

/** Reports are accepted for this many of the latest rounds. */
const ROUNDS_KEPT = 4;

export interface AuditRound {
  readonly instanceId: number;
  /** By node id. */
  readonly reports: ReadonlyMap<number, Report>;
  /**
   * The disks of the replicas that were found to differ. These have received the state of others since. Later changes
   * of the voters do not change this.
   */
  readonly differing: ReadonlySet<string>;
}

interface StoredRound {
  readonly instanceId: number;
  readonly reports: readonly Report[];
  readonly differing: readonly string[];
}

export interface AuditHooks {
  /**
   * Called when all operations before the round are executed. The next ones wait until this has settled. Must not
   * reject.
   */
  inspect(instanceId: number): void | Promise<void>;
  /**
   * Called for each further report of a round, at `instanceId`. `round.differing` does not take this report into
   * account.
   *
   * @throws GaiosError REPLICA_DIFFERS if the report proves that this replica differs
   */
  heard(round: AuditRound, verdict: Verdict, instanceId: number): void;
  /** An operator has resolved a fork at that time. @throws GaiosError REPLICA_DIFFERS if this replica has missed that */
  kept?(instanceId: number, atMs: number): void;
  /** Concerns only waiting callers, and no state. */
  results(results: GotResults): void;
  /** Concerns no state either. The next operations wait until this has settled. Must not reject. */
  compared?(value: ComparisonValue, instanceId: number): void | Promise<void>;
}

export class AuditMachine extends StateMachine<void> implements FrameworkMachine {
  readonly smId = AUDIT_SM_ID;
  /** Checkpoints of older versions contain no state of this machine. */
  readonly mayBeAbsent = true;
  hooks: AuditHooks | undefined;
  readonly #voters: () => readonly number[];
  #rounds: readonly AuditRound[] = [];

  /** `voters`: as of the operation that is being executed. */
  constructor(voters: () => readonly number[]) {
    super();
    this.#voters = voters;
  }

  execute(value: Uint8Array, { instanceId, nowMs }: ExecuteContext): void | Promise<void> {
    const said = decodeAudit(value);
    if (said?.kind === 'look') return this.#beginRound(instanceId);
    if (said?.kind === 'results') return this.hooks?.results(said);
    if (said?.kind === 'kept') return this.hooks?.kept?.(instanceId, nowMs);
    if (said === undefined) return;
    if (said.kind !== 'found') return this.hooks?.compared?.(said, instanceId);
    const at = this.#rounds.findIndex((each) => each.instanceId === said.instanceId);
    const before = this.#rounds[at];
    if (before === undefined) return;
    const told = before.reports.get(said.nodeId);
    const report = told?.storageId === said.storageId ? completed(said, told) : said;
    const round = { ...before, reports: new Map([...before.reports, [said.nodeId, report]]) };
    const reports = [...round.reports.values()];
    const verdict = verdictOf(reports, this.#voters());
    this.hooks?.heard(round, verdict, instanceId);
    const found = reports.filter((each) => differences(each, verdict).length > 0);
    const differing = new Set([...round.differing, ...found.map(({ storageId }) => storageId)]);
    this.#rounds = this.#rounds.with(at, { ...round, differing });
  }

  encodeState(): Uint8Array {
    if (this.#rounds.length === 0) return new Uint8Array(0);
    const rounds: StoredRound[] = this.#rounds.map(({ instanceId, reports, differing }) => ({
      instanceId,
      reports: [...reports.values()].toSorted((a, b) => a.nodeId - b.nodeId),
      differing: [...differing].toSorted(),
    }));
    return encodeJson(rounds);
  }

  /** @throws GaiosError STORAGE_DAMAGED */
  loadState(bytes: Uint8Array): void {
    this.#rounds = bytes.length === 0 ? [] : decodeRounds(bytes);
  }

  /** Ignores a second round in the same instance, which another leader may have requested. */
  #beginRound(instanceId: number): void | Promise<void> {
    if (this.#rounds.at(-1)?.instanceId === instanceId) return;
    this.#rounds = [...this.#rounds, { instanceId, reports: new Map(), differing: new Set<string>() }].slice(
      -ROUNDS_KEPT,
    );
    return this.hooks?.inspect(instanceId);
  }
}

const decodeRounds = (bytes: Uint8Array): AuditRound[] => {
  try {
    const rounds = parseJson(new TextDecoder().decode(bytes)) as StoredRound[];
    return rounds.map(({ instanceId, reports, differing }) => ({
      instanceId,
      reports: new Map(reports.map((report) => [report.nodeId, report])),
      differing: new Set(differing),
    }));
  } catch (error) {
    throw new GaiosError('STORAGE_DAMAGED', 'not the state of the audits', { cause: error });
  }
};
