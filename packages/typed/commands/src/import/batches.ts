/**
 * Sends rows in batches, one at a time and each at most once. The idempotency key of a batch is on disk before the batch
 * is sent, so only one batch is ever in doubt.
 *
 * Sending that batch again is safe only if the machine would still know its key. No clock can tell: the machine sets how
 * long keys last, and the cluster or the user may be another by now. So this asks whether the machine knows the key of
 * the batch before, which expires first.
 */

import { createHash, randomUUID } from 'node:crypto';
import { printable } from '@gaios/sm-base';
import { CliError, type Answer } from '@gaios/cli-base/calls/internal';
import type { Progress, ProgressFile } from './progress.ts';
import type { Row } from './row.ts';
import { BadLine } from './text.ts';

export interface ReadyRow {
  readonly row: Row;
  /** The row as JSON, or undefined if the row is empty. */
  readonly json: string | undefined;
}

/** Calls the command. With `isOnce`, it never repeats a request that may have run. */
export type Call = (body: string, key: string, isOnce: boolean) => Promise<Answer>;

/** How often a batch is sent whose answers get lost. */
const ATTEMPTS_MAX = 5;
/** A single row, or the size of the batch, may have caused these. Nothing has changed. */
const REFUSALS = ['INVALID_ARGUMENT', 'COMMAND_FAILED', 'VALUE_TOO_LARGE', 'NOT_ENCODABLE', 'FORBIDDEN'];
const CHANGED = 'the file, the options or the code have changed since the last batch';
const FORGOTTEN =
  'the machine does not remember this import: its idempotency keys have expired, this is another cluster, group or user, or the command refuses empty arrays';

interface Refusal {
  readonly reason: string;
  /** A handler, or a rule for the whole array, may take a row only together with a later one. */
  readonly mayNeedOthers: boolean;
}

export class CannotContinue extends CliError {}

/** A spreadsheet that saves a correction may change which cells have quotes. */
const cellsText = ({ cells }: Row): string => JSON.stringify(cells.map((cell) => cell ?? ''));

/** Whether the rows begin with those that an earlier run has done. */
export const beginWith = async (pieces: AsyncIterable<Iterable<Row>>, done: Progress): Promise<boolean> => {
  const hash = createHash('sha256');
  let count = 0;
  for await (const rows of pieces)
    for (const row of rows) {
      hash.update(cellsText(row));
      if (++count === done.rows) return hash.digest('hex') === done.hash;
    }
  return done.rows === 0;
};

export class Batches {
  /** The rows that this run has imported. */
  imported = 0;
  progress: Progress;
  readonly unit: 'line' | 'row';
  readonly #file: ProgressFile;
  readonly #call: Call;
  readonly #hash = createHash('sha256');
  #rows = 0;
  #isStored = true;

  constructor(
    file: ProgressFile,
    call: Call,
    unit: Batches['unit'],
    progress: Progress = { rows: 0, hash: '' },
  ) {
    this.unit = unit;
    this.#file = file;
    this.#call = call;
    this.progress = progress;
  }

  /** Whether the next row was done by an earlier run. */
  get isBehind(): boolean {
    return this.#rows < this.progress.rows;
  }

  /** Makes sure that the earlier run has written to this machine. */
  async begin(): Promise<void> {
    const { last, pending } = this.progress;
    if (last && !pending && !(await this.#knows(last.key))) throw this.#cannotContinue(FORGOTTEN);
  }

  pass(rows: readonly Row[]): void {
    this.#hash.update(rows.map(cellsText).join(''));
    if ((this.#rows += rows.length) === this.progress.rows && this.#digest() !== this.progress.hash)
      throw this.#cannotContinue('the file has changed in the part that is already imported');
  }

  /** Writes the progress, if the file lacks the success of the last batch. */
  store(): void {
    if (!this.#isStored) this.#file.write(this.progress);
    this.#isStored = true;
  }

  end(): void {
    if (this.isBehind || this.progress.pending) throw this.#cannotContinue('the file has become shorter');
  }

  /** A refused batch is halved until the bad row is found. Rejects with BadLine once the rows before it are imported. */
  async send(batch: readonly ReadyRow[]): Promise<void> {
    for (let [rest, size] = [batch, batch.length]; rest.length > 0;) {
      const part = rest.slice(0, size);
      const refusal = await this.#try(part);
      if (refusal === undefined) rest = rest.slice(size);
      else if (part.length > 1) size = Math.ceil(part.length / 2);
      else rest = rest.slice(await this.#sendWithLater(rest, refusal));
    }
  }

  /**
   * The first row was refused alone. Halving may have parted it from a row that it refers to, so this tries it with more and
   * more of the others. Resolves with the number of rows that it has imported.
   */
  async #sendWithLater(rows: readonly ReadyRow[], { reason, mayNeedOthers }: Refusal): Promise<number> {
    const [{ row }, { row: last }] = [rows[0]!, rows.at(-1)!];
    if (!mayNeedOthers) throw new BadLine(row, reason);
    let together = reason;
    for (let size = 2; size < 2 * rows.length; size *= 2) {
      const refusal = await this.#try(rows.slice(0, size));
      if (refusal === undefined) return size;
      together = refusal.reason;
    }
    const doubt = `If this row needs a later row, as with a foreign key, it may be good`;
    const all = `${this.unit}s ${row.line} to ${last.line} were also refused together${together === reason ? '' : ` (${together})`}`;
    const later = `${doubt}, and a later row may be bad or missing: ${all}`;
    throw new BadLine(row, `${reason}. ${row === last ? doubt : later}`);
  }

  /** Imports all of the rows, or none. */
  async #try(batch: readonly ReadyRow[]): Promise<Refusal | undefined> {
    const filled = batch.filter(({ json }) => json !== undefined);
    const [first, last] = [filled[0]?.row.line, filled.at(-1)?.row.line];
    if (first === undefined || last === undefined) {
      this.pass(batch.map(({ row }) => row));
      return undefined;
    }
    const { pending } = this.progress;
    const key = pending?.key ?? `import-${randomUUID()}`;
    if (!pending) this.#save({ pending: { key, rows: batch.length, lines: [first, last] } });
    const refusal = await this.#settle(`[${filled.map(({ json }) => json).join()}]`, key, pending ? 1 : 0);
    if (refusal !== undefined) {
      this.#save({});
      return { ...refusal, reason: this.#withLocations(refusal.reason, filled) };
    }
    this.pass(batch.map(({ row }) => row));
    this.imported += filled.length;
    // This is written with the key of the next batch. After a crash before that, this batch is the one in doubt.
    this.#note({ last: { key, line: last } });
    return undefined;
  }

  /** The node counts the elements of the argument. */
  #withLocations(reason: string, rows: readonly ReadyRow[]): string {
    return reason.replace(/argument\.(\d+)\./g, (path, at: number) =>
      rows.length === 1 ? '' : rows[at] ? `${this.unit} ${rows[at].row.line}, ` : path,
    );
  }

  /** `sent` copies of the batch may have run. */
  async #settle(body: string, key: string, sent: number): Promise<Refusal | undefined> {
    const { last } = this.progress;
    if (sent > 0 && !(await this.#knows(last?.key ?? key)))
      throw this.#cannotContinue(last ? FORGOTTEN : 'the machine has no answer to the first batch');
    try {
      const { rejection } = await this.#call(body, key, true);
      if (sent > 0 && last && !rejection && !(await this.#knows(last.key)))
        throw this.#cannotContinue(
          'the keys expired just as the last batch was repeated, so it may have run twice',
        );
      return (
        rejection && { reason: `the command rejected it: ${JSON.stringify(rejection)}`, mayNeedOthers: true }
      );
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      const { code = '', facts, outcome, message } = error;
      // A purge erases a result, but keeps whether it was a rejection.
      if (code === 'RESULT_LOST' && facts['reason'] === 'PURGED')
        return 'rejection' in facts ? { reason: message, mayNeedOthers: true } : undefined;
      if (code === 'IDEMPOTENCY_KEY_REUSED') throw this.#cannotContinue(CHANGED);
      if (outcome === 'unknown' || outcome === 'executed') {
        if (sent < ATTEMPTS_MAX) return this.#settle(body, key, sent + 1);
        throw error;
      }
      if (REFUSALS.includes(code)) {
        // Only a failed handler is the answer to the key. Any other refusal may follow a copy that has run.
        if (sent > 0 && code !== 'COMMAND_FAILED' && (await this.#knows(key)))
          throw this.#cannotContinue(`${CHANGED} (${message})`);
        const issues = (facts['issues'] ?? []) as readonly { readonly path: string }[];
        const isOfArray = issues.length > 0 && issues.every(({ path }) => path === 'argument');
        return { reason: message, mayNeedOthers: code === 'COMMAND_FAILED' || isOfArray };
      }
      if (sent === 0) this.#save({});
      throw error;
    }
  }

  /**
   * Whether the machine remembers this idempotency key. It sends an empty batch under the key. No real batch is empty,
   * so a machine that knows the key refuses it, and any other machine imports nothing.
   */
  async #knows(key: string): Promise<boolean> {
    try {
      await this.#call('[]', key, false);
      return false;
    } catch (error) {
      const { code = '' } = error as CliError;
      if (code === 'IDEMPOTENCY_KEY_REUSED') return true;
      if (['INVALID_ARGUMENT', 'COMMAND_FAILED', 'RESULT_LOST', 'KEY_FAILED'].includes(code)) return false;
      if (code !== 'FORBIDDEN') throw error;
      throw this.#cannotContinue('`authorize` refuses the empty batch that checks the progress');
    }
  }

  #digest(): string {
    return this.#hash.copy().digest('hex');
  }

  #note(change: Pick<Progress, 'last' | 'pending'>): void {
    const { fromLine, last } = this.progress;
    this.progress = { rows: this.#rows, hash: this.#digest(), fromLine, last, ...change };
    this.#isStored = false;
  }

  #save(change: Pick<Progress, 'last' | 'pending'>): void {
    this.#note(change);
    this.store();
  }

  #cannotContinue(why: string): CliError {
    const { last, pending } = this.progress;
    const lines = [
      `cannot continue, because ${printable(why)}.`,
      last && `The rows up to ${this.unit} ${last.line} were imported.`,
      pending && `Either all or none of ${this.unit}s ${pending.lines.join(' to ')} were imported.`,
      'Check which rows the machine has, and name the first missing one with --from-line.',
      'If these are other rows, such as those of another table, name a new file with --progress.',
      `To import the same rows again, delete ${printable(this.#file.path)}.`,
    ];
    return new CannotContinue(lines.filter(Boolean).join('\n'), { exit: pending ? 'unknown' : 'failed' });
  }
}
