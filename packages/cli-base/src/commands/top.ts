/** `gaios top`: the members, subjects and keys that make the load of the cluster (docs/operating.md). */

import { Option } from 'commander';
import { printable } from '@gaios/sm-base';
import type { Top } from '@gaios/operations/internal';
import { TOP_GRACE_MS, TOP_ROWS_MAX, TOP_SECONDS_MAX } from '@gaios/operations/client/internal';
import type { AdminClient } from '../admin/client.ts';
import { clientsOf, finishAdmin, type AdminFlags } from '../admin/options.ts';
import { jsonLine, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import { VALUES_HIDDEN } from '../machine/choose.ts';
import { integer } from '../parse.ts';
import { counted, nodesText, table } from '../table.ts';

interface Flags extends AdminFlags {
  readonly seconds: number;
  readonly by: 'time' | 'calls';
  readonly limit: number;
}

type Rows = Top['members'];

const NO_CALLS = 'No handler or view has run. Calls of node.propose and node.read are not counted.\n';

export const registerTop: Register = (parent, io) => {
  const command = parent
    .command('top')
    .description('measure which members, subjects and keys take the most time and calls')
    .option('--seconds <count>', 'how long to measure', integer(1, TOP_SECONDS_MAX), 3)
    .addOption(new Option('--by <order>', 'what to sort by').choices(['time', 'calls']).default('time'))
    .option('--limit <count>', 'rows in each table', integer(1, TOP_ROWS_MAX), 10)
    .action(async (flags: Flags) => {
      const { members, subjects, keys, ...rest } = await measure(
        await clientsOf(flags, io),
        flags.seconds,
        io.signal,
      );
      const field = flags.by === 'time' ? 'msPerSecond' : 'callsPerSecond';
      const first = (rows: Rows): Rows => rows.toSorted((a, b) => b[field] - a[field]).slice(0, flags.limit);
      const top = {
        ...rest,
        members: first(members),
        ...(subjects && keys && { subjects: first(subjects), keys: first(keys) }),
      };
      io.out(flags.json ? jsonLine(top) : toText(top));
    });
  finishAdmin(command, 'gaios top --secret-file secret', 'gaios top --by calls --seconds 10');
};

/** One node measures the whole cluster. */
const measure = async (
  clients: readonly AdminClient[],
  seconds: number,
  signal: AbortSignal,
): Promise<Top> => {
  const options = {
    query: `seconds=${seconds}`,
    timeout: seconds * 1000 + 2 * TOP_GRACE_MS,
    signal,
  };
  let failure: CliError | undefined;
  for (const client of clients) {
    try {
      return (await client.getValues('/top/values', options)) ?? (await client.get('/top', options));
    } catch (error) {
      if (signal.aborted) throw new CliError('interrupted', { cause: error });
      if (!(error instanceof CliError) || error.exit !== 'unreachable') throw error;
      failure ??= error;
    }
  }
  throw failure ?? new CliError('no node was asked');
};

const toText = ({ seconds, nodeIds, missing, members, subjects, keys }: Top): string => {
  const head = [
    `Measured for ${counted(seconds, 'second')} on ${nodesText(nodeIds)}.\n`,
    ...missing.map(
      ({ nodeId, reason }) => `Node ${nodeId} ${printable(reason)}, so its calls are missing.\n`,
    ),
  ].join('');
  const parts = [
    head,
    members.length === 0 ? NO_CALLS : tableOf('member', members),
    subjects === undefined ? `Subjects and keys ${VALUES_HIDDEN}` : tableOf('subject', subjects),
    tableOf('key', keys ?? []),
  ];
  return parts.filter((part) => part !== '').join('\n');
};

const tableOf = (what: 'member' | 'subject' | 'key', rows: Rows): string => {
  if (rows.length === 0) return '';
  const cells = rows.map(({ machine, className, name, callsPerSecond, msPerSecond }) => [
    rounded(msPerSecond),
    rounded(callsPerSecond),
    rounded(msPerSecond / callsPerSecond),
    ...(what === 'subject' ? [name] : [className ? `${className} (not timed)` : machine, name]),
  ]);
  return table(['ms/s', 'calls/s', 'ms/call', ...(what === 'subject' ? [] : ['machine']), what], cells);
};

const rounded = (value: number): number => (value >= 100 ? Math.round(value) : Number(value.toPrecision(2)));
