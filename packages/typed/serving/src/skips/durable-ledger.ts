/** The ledger of a running node. A change restricts execution at once, and permits something only when it is durable. */

import { reasonOf } from '@gaios/engine/internal';
import type { Position } from '@gaios/machine/internal';
import { GaiosError, type Timer } from '@gaios/sm-base';
import type { MachinesContext } from '@gaios/services/internal';
import { writeLedger, type LedgerFolder, type OpenLedger } from './ledger-file.ts';
import { boundOfLog, type Ledger } from './ledger.ts';

const RETRY_MS = 1_000;

export class DurableLedger {
  /** Any of them may be what the next process finds. The first is durable, and the last is the newest. */
  versions: readonly Ledger[];
  readonly #context: MachinesContext;
  readonly #folder: LedgerFolder | undefined;
  readonly #endOf: OpenLedger['endOf'];
  readonly #written: () => void;
  #waiting: { readonly resolve: () => void; readonly reject: (error: unknown) => void }[] = [];
  #writing: Promise<void> | undefined;
  #retry: Timer | undefined;
  #isClosed = false;

  /** `written` is called when a version has become durable. */
  constructor(context: MachinesContext, { folder, ledger, endOf }: OpenLedger, written: () => void) {
    this.versions = [ledger];
    this.#context = context;
    this.#folder = folder;
    this.#endOf = endOf;
    this.#written = written;
  }

  get durable(): Ledger {
    return this.versions[0] as Ledger;
  }

  get newest(): Ledger {
    return this.versions.at(-1) as Ledger;
  }

  /** Whether it outlasts the process. */
  get isKept(): boolean {
    return this.#folder !== undefined;
  }

  /** No earlier process has finished an entry of the group at this position or after it. */
  boundOf(groupIdx: number): Position {
    return this.newest.bounds[groupIdx] ?? boundOfLog(this.#endOf(groupIdx));
  }

  /** The change is written until that succeeds. */
  change(next: Ledger): void {
    if (next === this.newest) return;
    // The next process cannot tell where the log ended when this one began.
    const added = next.suspects.map(({ groupIdx }) => [groupIdx, this.boundOf(groupIdx)] as const);
    this.versions = [...this.versions, { ...next, bounds: { ...next.bounds, ...Object.fromEntries(added) } }];
    this.#write();
  }

  /** Resolves when all changes are durable. Rejects if a write fails. */
  synced(): Promise<void> {
    if (this.#isClosed) return Promise.reject(new GaiosError('CLOSED'));
    if (this.versions.length === 1) return Promise.resolve();
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }

  /** Resolves when nothing is being written any more. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#retry?.cancel();
    await this.#writing;
    for (const { reject } of this.#waiting.splice(0)) reject(new GaiosError('CLOSED'));
  }

  #write(): void {
    if (this.#isClosed || this.#writing !== undefined) return;
    const { newest } = this;
    this.#retry?.cancel();
    this.#writing = (this.#folder === undefined ? Promise.resolve() : writeLedger(this.#folder, newest)).then(
      () => this.#succeeded(newest),
      (error: unknown) => this.#failed(error),
    );
  }

  #succeeded(written: Ledger): void {
    this.#writing = undefined;
    this.versions = this.versions.slice(this.versions.indexOf(written));
    if (this.versions.length > 1) this.#write();
    else for (const { resolve } of this.#waiting.splice(0)) resolve();
    if (!this.#isClosed) this.#written();
  }

  #failed(error: unknown): void {
    const { clock, telemetry } = this.#context;
    this.#writing = undefined;
    telemetry.log('warn', 'the record of skipped handlers could not be written', { reason: reasonOf(error) });
    for (const { reject } of this.#waiting.splice(0)) reject(error);
    if (!this.#isClosed) this.#retry = clock.setTimer(RETRY_MS, () => this.#write());
  }
}
