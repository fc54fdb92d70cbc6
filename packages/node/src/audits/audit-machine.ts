/**
 * The state machine by which the replicas of a group compare their results and states (docs/service.md, "When replicas
 * differ"). A value in the log makes all replicas inspect their machines after the same operation, which is called a
 * *look*. Each replica then reports through the log what it found. So all replicas see the same reports in the same
 * order.
 *
 * A replica that differs from a majority cannot execute the report that proves it. It stops at that instance, and stops
 * there again after a restart.
 */

import { AUDIT_SM_ID, GaiosError, parseJson, StateMachine, type ExecuteContext } from '@gaios/sm-base';
import type { FrameworkMachine } from '../execution/framework-state.ts';
import { completed, decodeAudit, type GotResults, type Report } from './values.ts';
import { differences, verdictOf, type Verdict } from './verdict.ts';

/** Reports are accepted for this many of the latest looks. */
const LOOKS_KEPT = 4;

export interface Look {
  readonly instanceId: number;
  /** By node id. */
  readonly reports: ReadonlyMap<number, Report>;
  /**
   * The disks of the replicas that were found to differ. These have received the state of others since. Later changes
   * of the voters do not change this.
   */
  readonly differing: ReadonlySet<string>;
}

interface StoredLook {
  readonly instanceId: number;
  readonly reports: readonly Report[];
  readonly differing: readonly string[];
}

export interface AuditHooks {
  /**
   * Called when all operations before the look are executed. The next ones wait until this has settled. Must not
   * reject.
   */
  look(instanceId: number): void | Promise<void>;
  /**
   * Called for each further report of a look, at `instanceId`. `look.differing` does not take this report into account.
   *
   * @throws GaiosError REPLICA_DIFFERS if the report proves that this replica differs
   */
  heard(look: Look, verdict: Verdict, instanceId: number): void;
  /** Concerns only waiting callers, and no state. */
  results(results: GotResults): void;
}

export class AuditMachine extends StateMachine<void> implements FrameworkMachine {
  readonly smId = AUDIT_SM_ID;
  /** Checkpoints of older versions contain no state of this machine. */
  readonly mayBeAbsent = true;
  hooks: AuditHooks | undefined;
  readonly #voters: () => readonly number[];
  #looks: readonly Look[] = [];

  /** `voters`: as of the operation that is being executed. */
  constructor(voters: () => readonly number[]) {
    super();
    this.#voters = voters;
  }

  execute(value: Uint8Array, { instanceId }: ExecuteContext): void | Promise<void> {
    const said = decodeAudit(value);
    if (said?.kind === 'look') return this.#look(instanceId);
    if (said?.kind === 'results') return this.hooks?.results(said);
    if (said === undefined) return;
    const at = this.#looks.findIndex((each) => each.instanceId === said.instanceId);
    const before = this.#looks[at];
    if (before === undefined) return;
    const told = before.reports.get(said.nodeId);
    const report = told?.storageId === said.storageId ? completed(said, told) : said;
    const look = { ...before, reports: new Map([...before.reports, [said.nodeId, report]]) };
    const reports = [...look.reports.values()];
    const verdict = verdictOf(reports, this.#voters());
    this.hooks?.heard(look, verdict, instanceId);
    const found = reports.filter((each) => differences(each, verdict).length > 0);
    const differing = new Set([...look.differing, ...found.map(({ storageId }) => storageId)]);
    this.#looks = this.#looks.with(at, { ...look, differing });
  }

  encodeState(): Uint8Array {
    if (this.#looks.length === 0) return new Uint8Array(0);
    const looks: StoredLook[] = this.#looks.map(({ instanceId, reports, differing }) => ({
      instanceId,
      reports: [...reports.values()].toSorted((a, b) => a.nodeId - b.nodeId),
      differing: [...differing].toSorted(),
    }));
    return new TextEncoder().encode(JSON.stringify(looks));
  }

  /** @throws GaiosError STORAGE_DAMAGED */
  loadState(bytes: Uint8Array): void {
    this.#looks = bytes.length === 0 ? [] : decodeLooks(bytes);
  }

  /** Ignores a second look in the same instance, which another leader may have requested. */
  #look(instanceId: number): void | Promise<void> {
    if (this.#looks.at(-1)?.instanceId === instanceId) return;
    this.#looks = [...this.#looks, { instanceId, reports: new Map(), differing: new Set<string>() }].slice(
      -LOOKS_KEPT,
    );
    return this.hooks?.look(instanceId);
  }
}

const decodeLooks = (bytes: Uint8Array): Look[] => {
  try {
    const looks = parseJson(new TextDecoder().decode(bytes)) as StoredLook[];
    return looks.map(({ instanceId, reports, differing }) => ({
      instanceId,
      reports: new Map(reports.map((report) => [report.nodeId, report])),
      differing: new Set(differing),
    }));
  } catch (error) {
    throw new GaiosError('STORAGE_DAMAGED', 'not the state of the audits', { cause: error });
  }
};
