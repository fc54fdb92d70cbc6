/** `gaios sql`: a read-only query in a reader of a running node (docs/typed/data.md). */

import { Option, type Command } from 'commander';
import type { SqlResult, SqlValue } from '@gaios/sm-base/internal';
import { INSPECT_LIMITS } from '@gaios/operations/internal';
import { faithfulJson } from '@gaios/backups/restore/internal';
import {
  CliError,
  counted,
  table,
  usageError,
  type CliIo,
  type Register,
} from '@gaios/cli-base/calls/internal';
import { finishAdmin } from '@gaios/cli-base/tools/internal';
import {
  askGroups,
  jsonOf,
  tellErrors,
  withInspectOptions,
  type GroupAnswer,
  type InspectFlags,
} from '../inspect/ask.ts';
import { csv, type CsvCell } from '../inspect/csv.ts';

interface Flags extends InspectFlags {
  readonly csv?: true;
}

/** A table cuts longer cells. CSV and JSON have them whole. */
const CELL_LENGTH_MAX = 300;

export const registerSql: Register = (parent, io) => {
  const command = parent
    .command('sql')
    .description('run a read-only query on the database of a machine')
    .argument('<machine>', "the machine's smName, class name or id")
    .argument('<query>', 'one SELECT statement')
    .argument('[parameters...]', 'a JSON value for each ? in the query')
    .action((machine: string, sql: string, parameters: readonly string[], flags: Flags) =>
      query({ machine, sql, parameters }, flags, io),
    );
  withInspectOptions(command, { what: 'maximum number of rows from each group', ...INSPECT_LIMITS.rows });
  command.addOption(new Option('--csv', 'print CSV instead of a table').conflicts('json'));
  acceptLeadingComment(command);
  finishAdmin(
    command,
    `gaios sql Bank 'SELECT * FROM accounts WHERE name = ?' '"ann"'`,
    "gaios sql Bank 'SELECT name, cents FROM accounts' --all-groups --csv > accounts.csv",
  );
};

/** A query from a file often begins with `-- a comment`, which looks like an option. But no option has a second line. */
const acceptLeadingComment = (command: Command): void => {
  const parse = command.parseOptions.bind(command);
  command.parseOptions = (args) => {
    const parsed = parse(args);
    const [first, ...others] = parsed.unknown;
    if (first === undefined || !first.includes('\n')) return parsed;
    const rest = parse(others);
    return { operands: [...parsed.operands, first, ...rest.operands], unknown: rest.unknown };
  };
};

const query = async (
  { machine, sql, parameters }: { machine: string; sql: string; parameters: readonly string[] },
  flags: Flags,
  io: CliIo,
): Promise<void> => {
  for (const [at, json] of parameters.entries()) checkJson(json, at);
  const answers = await askGroups<SqlResult>(
    {
      machine,
      path: '/machine/sql',
      parameters: [['sql', sql], ...parameters.map((each): [string, string] => ['parameter', each])],
    },
    flags,
    io,
  );
  if (!flags.json) return print(answers, flags, io);
  io.out(jsonOf(answers, flags, (result) => faithfulJson(result).slice(1, -1)));
  tellErrors(answers, flags, io);
};

const checkJson = (json: string, at: number): void => {
  try {
    JSON.parse(json);
  } catch {
    throw usageError(
      `parameter ${at + 1} is not valid JSON. Put the whole query in straight quotes, and write a string with its own quotes, as in '"ann"'`,
    );
  }
};

/** All groups share one head. */
const print = async (given: readonly GroupAnswer<SqlResult>[], flags: Flags, io: CliIo): Promise<void> => {
  const columns = given.find((each) => 'result' in each)?.result.columns;
  const answers = given.map((each) =>
    'result' in each && JSON.stringify(each.result.columns) !== JSON.stringify(columns)
      ? { groupIdx: each.groupIdx, error: otherColumns() }
      : each,
  );
  const results = answers.filter((each) => 'result' in each);
  const rows = results.flatMap(({ groupIdx, result }) =>
    result.rows.map((row) => [...(flags.allGroups ? [groupIdx] : []), ...row.map(cellOf)]),
  );
  if (columns !== undefined) {
    const head = [...(flags.allGroups ? ['group'] : []), ...columns];
    if (flags.csv) await write(csv([head, ...rows]), io);
    else
      io.out(
        table(
          head.map(shortened),
          rows.map((row) => row.map(shortened)),
        ),
      );
  }
  for (const { groupIdx, result } of results.filter((each) => each.result.hasMore)) {
    const canRaise = result.rows.length === flags.limit && flags.limit < INSPECT_LIMITS.rows.max;
    const advice = canRaise ? 'Raise --limit' : 'The result is too large. Select less';
    io.err(`Group ${groupIdx} has more than the ${counted(result.rows.length, 'row')} shown. ${advice}.\n`);
  }
  tellErrors(answers, flags, io);
};

const otherColumns = (): CliError =>
  new CliError('this group has other columns than the first. Name the columns in the query, or use --json', {
    code: 'INVALID_ARGUMENT',
  });

const cellOf = (value: SqlValue): CsvCell =>
  ArrayBuffer.isView(value) ? `x'${Buffer.from(value).toString('hex')}'` : value;

const shortened = <T extends CsvCell>(cell: T): T | string =>
  typeof cell === 'string' && cell.length > CELL_LENGTH_MAX ? `${cell.slice(0, CELL_LENGTH_MAX)}…` : cell;

/** `io.out` would turn tabs and carriage returns into escapes, which only a terminal needs. */
const write = async (text: string, io: CliIo): Promise<void> => {
  const output = io.output?.();
  if (output === undefined) return io.out(text);
  const error = await new Promise<NodeJS.ErrnoException | null | undefined>((resolve) =>
    output.write(text, resolve),
  );
  if (error && error.code !== 'EPIPE') throw new CliError(`cannot write the output: ${error.message}`);
};
