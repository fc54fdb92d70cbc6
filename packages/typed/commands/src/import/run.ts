/** Takes a file through its stages: text or a table, rows, JSON, batches. */

import { createHash } from 'node:crypto';
import { accessSync, constants, existsSync, realpathSync, statSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { printable } from '@gaios/sm-base';
import { checkAddonVersion } from '@gaios/storage-sqlite/internal';
import {
  CliError,
  findMachine,
  jsonLine,
  listedMachine,
  portsOf,
  unreadable,
  usage,
  type CallFlags,
  type CliIo,
} from '@gaios/cli-base/calls/internal';
import { ProgressBar } from '@gaios/cli-base/tools/internal';
import { Batches, beginWith, CannotContinue, type Call, type ReadyRow } from './batches.ts';
import { Columns, type ColumnOptions } from './columns.ts';
import { isDatabase } from './database-file.ts';
import type { Schema } from './fields.ts';
import { ProgressFile } from './progress.ts';
import { rowsOf, unitOf, type CsvOptions } from './records.ts';
import type { Row } from './row.ts';
import { rowsOfDatabase, type TableOptions } from './tables.ts';
import { BadLine, textOf } from './text.ts';

export interface ImportFlags
  extends CallFlags, CsvOptions, TableOptions, Omit<ColumnOptions, 'warn' | 'takesTime'> {
  readonly encoding?: string;
  readonly batch: number;
  readonly progress?: string;
  readonly fromLine?: number;
}

/** The most characters in a batch. Even at three bytes each, a batch stays below the limit of an argument. */
const BATCH_LENGTH_MAX = 256 * 1024;
/** The request of the batch under way advances only between two turns of the event loop. */
const ROWS_PER_TURN = 100;

export const importFile = async (
  { machine, name, path }: Readonly<Record<'machine' | 'name' | 'path', string>>,
  flags: ImportFlags,
  io: CliIo,
): Promise<void> => {
  checkAddonVersion();
  const [size, isText] = [sizeOf(path), !isDatabase(path)];
  checkFlags(flags, isText);
  const unit = isText ? await unitOf(textOf(path, flags.encoding, () => {})) : 'row';
  const bar = new ProgressBar(io, 'importing', isText ? size : undefined);
  const { schema, call } = await findCommand(machine, name, flags, io);
  const warnings = new Set<string>();
  const warn = (text: string): void => {
    if (!warnings.has(text)) io.err(`warning: ${printable(text)}\n`);
    warnings.add(text);
  };
  const columns = new Columns(schema, { ...flags, warn });
  const rowsFor = (progress: ProgressFile, onBytes: (bytes: number) => void): AsyncIterable<Iterable<Row>> =>
    isText
      ? rowsOf(textOf(path, flags.encoding, onBytes), flags, warn)
      : rowsOfDatabase(path, flags, { copy: `${progress.path}-database`, onBytes });
  const file = await openProgress(progressPathOf(path, name, flags), flags, (each) =>
    rowsFor(each, () => {}),
  );
  let batches: Batches | undefined;
  try {
    const earlier = file.read();
    const { fromLine } = flags;
    // Whoever repeats an interrupted command with its --from-line does not mean to import those rows again.
    const isNew = fromLine !== undefined && fromLine !== earlier?.fromLine;
    batches = new Batches(file, call, unit, isNew ? { rows: 0, hash: '', fromLine } : earlier);
    const afterLine = batches.progress.last?.line;
    await batches.begin();
    const rows = rowsFor(file, flags.json ? () => {} : bar.add);
    const rowsMax = Math.min(flags.batch, schema.maxItems ?? Infinity);
    const empty = await feed(rows, columns, batches, rowsMax, io.signal).finally(() => bar.end());
    if (flags.query !== undefined) file.write({ ...batches.progress, finishedQuery: hashOf(flags.query) });
    if (empty > 0) warn(`skipped ${rowsText(empty)} without any value`);
    const { imported } = batches;
    const before =
      afterLine === undefined ? '' : ` The rows up to ${unit} ${afterLine} were imported before.`;
    io.out(flags.json ? jsonLine({ imported, afterLine }) : `Imported ${rowsText(imported)}.${before}\n`);
  } catch (error) {
    const { last, pending } = batches?.progress ?? {};
    const isExplained = error instanceof CannotContinue || flags.json === true;
    if (!isExplained && (last ?? pending)) {
      const done = last ? `The rows up to ${unit} ${last.line} are imported. ` : '';
      io.err(`${done}To continue after the error below, run the command again.\n`);
    }
    throw error;
  } finally {
    file.close();
  }
};

const rowsText = (count: number): string => `${count.toLocaleString('en')} ${count === 1 ? 'row' : 'rows'}`;

const sizeOf = (path: string): number => {
  try {
    accessSync(path, constants.R_OK);
  } catch (cause) {
    throw unreadable(printable(path), cause);
  }
  const stats = statSync(path);
  if (!stats.isFile()) throw usage(`${path} is not a regular file`);
  if (stats.size === 0) throw new CliError(`${printable(path)} is empty`);
  return stats.size;
};

const checkFlags = (flags: ImportFlags, isText: boolean): void => {
  const others = isText ? (['table', 'query'] as const) : (['delimiter', 'null', 'encoding'] as const);
  const flag = others.find((each) => flags[each] !== undefined);
  if (flag !== undefined)
    throw usage(`--${flag} does not apply, because the file is ${isText ? 'not ' : ''}a SQLite database`);
};

const progressPathOf = (path: string, command: string, { progress, table }: ImportFlags): string => {
  const source = realpathSync(path);
  if (progress !== undefined && existsSync(progress) && realpathSync(progress) === source)
    throw usage('--progress must name another file than the one to import');
  // SQLite ignores the case of ASCII letters in a name.
  const names =
    table === undefined ? [command] : [table.replace(/[A-Z]/g, (each) => each.toLowerCase()), command];
  return progress ?? `${source}.${names.map(encodeURIComponent).join('.')}.progress`;
};

const hashOf = (query: string): string => createHash('sha256').update(query).digest('hex');

/**
 * Opens the progress file of this import. Queries share one, so that a user can correct a query and go on. But once a
 * query is finished, a query with other rows gets the next file.
 */
const openProgress = async (
  path: string,
  { query, progress }: ImportFlags,
  rowsFor: (file: ProgressFile) => AsyncIterable<Iterable<Row>>,
): Promise<ProgressFile> => {
  if (query === undefined || progress !== undefined) return new ProgressFile(path);
  for (let number = 1; ; number++) {
    const file = new ProgressFile(number === 1 ? path : path.replace(/progress$/, `${number}.progress`));
    let isOwn = false;
    try {
      const earlier = file.read();
      isOwn =
        earlier?.finishedQuery === undefined ||
        earlier.finishedQuery === hashOf(query) ||
        (await beginWith(rowsFor(file), earlier));
      if (isOwn) return file;
    } finally {
      if (!isOwn) file.close();
    }
  }
};

const findCommand = async (
  machine: string,
  name: string,
  flags: ImportFlags,
  io: CliIo,
): Promise<{ schema: Schema; call: Call }> => {
  const ports = portsOf(flags, io);
  const { groups, requestFor } = await findMachine(ports, machine, flags);
  const { members } = await listedMachine(ports, machine, flags.group);
  const commands = members.filter(({ kind }) => kind === 'command');
  const command = commands.find((each) => each.name === name);
  if (command === undefined)
    throw usage(
      `machine ${machine} has no command ${name}; it has ${commands.map((each) => each.name).join(', ')}`,
    );
  // A key that is derived from a whole batch would put most of its rows into the wrong group.
  if (groups !== undefined && (flags.key ?? flags.group) === undefined)
    throw usage(
      `machine ${machine} has ${groups} groups: split the file, and import each part with --key or --group`,
    );
  return {
    schema: command.argument?.schema ?? { type: 'null' },
    call: (body, key, isOnce) =>
      ports.json({ ...requestFor(name), body, headers: { 'idempotency-key': key }, isOnce }),
  };
};

/** Reads the next batch while the cluster executes the last one. Resolves with the number of empty rows. */
const feed = async (
  pieces: AsyncIterable<Iterable<Row>>,
  columns: Columns,
  batches: Batches,
  rowsMax: number,
  signal: AbortSignal,
): Promise<number> => {
  const batch: ReadyRow[] = [];
  const { fromLine = 1 } = batches.progress;
  // The batch that an earlier run has left in doubt is sent again with the same rows.
  let { pending } = batches.progress;
  let [length, empty] = [0, 0];
  let sending = Promise.resolve();
  const flush = async (): Promise<void> => {
    await sending;
    length = 0;
    sending = batches.send(batch.splice(0));
    // Whoever waits for it next gets the error.
    sending.catch(() => {});
    if (pending === undefined) return;
    await sending;
    ({ pending } = batches.progress);
  };
  try {
    for await (const rows of pieces) {
      signal.throwIfAborted();
      for (const row of rows) {
        if (row.format === 'csv' && row.cells.length === 0) columns.checkHeader(row);
        else if (batches.isBehind || (batches.progress.rows === 0 && row.line < fromLine))
          batches.pass([row]);
        else {
          const json = columns.jsonOf(row);
          if (json === undefined) empty++;
          batch.push({ row, json });
          length += json?.length ?? 0;
          if (batch.length >= (pending?.rows ?? rowsMax) || (!pending && length >= BATCH_LENGTH_MAX))
            await flush();
          else if (batch.length % ROWS_PER_TURN === 1) await nextTurn();
        }
      }
    }
    await flush();
  } catch (error) {
    // An error of the batch under way is about an earlier row.
    await sending;
    if (error instanceof BadLine && !pending) await flush();
    throw error;
  } finally {
    await sending.finally(() => batches.store());
  }
  batches.end();
  return empty;
};
