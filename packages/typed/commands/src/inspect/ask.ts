/** What `gaios sql` and `gaios machine show` share: they choose groups, and ask one after the other. */

import { Option, type Command } from 'commander';
import { decodeValue } from '@gaios/codec';
import { printable } from '@gaios/sm-base';
import { INSPECT_LIMITS } from '@gaios/operations/internal';
import {
  CliError,
  groupIdx as parseGroup,
  integer,
  timeoutOption,
  usageError,
  type CliIo,
} from '@gaios/cli-base/calls/internal';
import {
  askFirst,
  clientsOf,
  locate,
  type AdminClient,
  type TimedFlags,
} from '@gaios/cli-base/tools/internal';

export interface InspectFlags extends TimedFlags {
  readonly key?: string;
  readonly group?: number;
  readonly allGroups?: true;
  readonly limit: number;
}

export type GroupAnswer<T> =
  { readonly groupIdx: number; readonly result: T } | { readonly groupIdx: number; readonly error: CliError };

type DataPath = '/machine/sql' | '/machine/state';
type Parameters = [name: string, value: string][];

/** Node.js takes 16 KiB of headers, which include the URL. */
const URL_LENGTH_MAX = 15_000;
/** Added to the time limit of the node, so that the node reports a timeout first, ms. */
const GRACE_MS = 10_000;

export const withInspectOptions = (
  command: Command,
  limit: { readonly what: string; readonly usual: number; readonly max: number },
): Command =>
  command
    .addOption(new Option('--key <key>', 'the key that chooses the group').conflicts(['group', 'allGroups']))
    .addOption(
      new Option('--group <index>', 'index of the group').argParser(parseGroup).conflicts('allGroups'),
    )
    .option('--all-groups', 'ask every group of the machine')
    .option('--limit <count>', limit.what, integer(1, limit.max), limit.usual)
    .addOption(
      timeoutOption('time limit for each group', INSPECT_LIMITS.timeoutMs.usual).argParser(
        (text) => integer(1, INSPECT_LIMITS.timeoutMs.max / 1000)(text) * 1000,
      ),
    );

/**
 * One group at a time, which leaves the other readers to the views. Only with `--all-groups` does the list hold errors,
 * and it leaves out the groups that have no such data.
 */
export const askGroups = async <T>(
  { machine, path, parameters }: { machine: string; path: DataPath; parameters: Parameters },
  flags: InspectFlags,
  io: CliIo,
): Promise<GroupAnswer<T>[]> => {
  const queryOf = (start: string, all: Parameters): string => {
    const query = new URLSearchParams([...all, ['timeoutMs', `${flags.timeout}`]]).toString();
    if (`${start}?${query}`.length <= URL_LENGTH_MAX) return query;
    throw usageError(`the arguments are too long: as a URL, they may have ${URL_LENGTH_MAX} characters`);
  };
  const clients = await clientsOf(flags, io);
  const options = { timeout: flags.timeout + GRACE_MS, signal: io.signal };
  const ask = <Answer>(
    from: readonly AdminClient[],
    get: (client: AdminClient) => Promise<Answer>,
  ): Promise<Answer> =>
    askFirst(from, get).catch((error: unknown) => {
      throw io.signal.aborted ? new CliError('interrupted') : error;
    });
  const choice = { machine, key: flags.key, group: flags.allGroups ? 'all' : flags.group };
  const given = Object.entries(choice).flatMap<Parameters[0]>(([name, value]) =>
    value === undefined ? [] : [[name, `${value}`]],
  );
  const [first, { smId, groupIdxs }] = await ask(
    clients,
    async (client) =>
      [client, await locate(client, { ...options, query: queryOf('/machine/find', given) })] as const,
  );
  const answers: GroupAnswer<T>[] = [];
  for (const groupIdx of groupIdxs) {
    const target = Object.entries({ machine: `${smId}`, group: `${groupIdx}`, limit: `${flags.limit}` });
    const query = queryOf(path, [...target, ...parameters]);
    const answer = await ask([...new Set([first, ...clients])], (client) =>
      client.getValues(path, { ...options, query }),
    ).catch((error: unknown) => {
      if (flags.allGroups && error instanceof CliError && error.code !== undefined) return error;
      throw error;
    });
    if (answer === undefined) throw new CliError(HIDDEN, { code: 'UNAUTHENTICATED' });
    if (answer instanceof CliError) answers.push({ groupIdx, error: answer });
    else answers.push({ groupIdx, result: decodeValue(Buffer.from(answer.result, 'base64')) as T });
  }
  const withData = answers.filter((each) => !('error' in each && hasNoData(each.error)));
  return withData.length === 0 ? answers : withData;
};

const HIDDEN =
  'the nodes hide their data. Add the right --secret-file or a certificate, or start the nodes with adminShowsValues';

const hasNoData = ({ code, facts }: CliError): boolean =>
  code === 'UNKNOWN_STATE_MACHINE' || (code === 'NOT_DEPLOYED' && facts['isNew'] === true);

/** One line. `fieldsOf` gives the fields of a result as JSON, without the braces. */
export const jsonOf = <T>(
  answers: readonly GroupAnswer<T>[],
  { allGroups }: InspectFlags,
  fieldsOf: (result: T) => string,
): string => {
  const groups = answers.map((each) => {
    if ('result' in each) return `{"groupIdx":${each.groupIdx},${fieldsOf(each.result)}}`;
    const { code, message, facts } = each.error;
    return JSON.stringify({ groupIdx: each.groupIdx, error: { code, message, facts } });
  });
  return `${allGroups ? `{"groups":[${groups.join()}]}` : groups.join()}\n`;
};

/** Call this after the output. @throws CliError if a group has failed */
export const tellErrors = (
  answers: readonly GroupAnswer<unknown>[],
  flags: InspectFlags,
  io: CliIo,
): void => {
  const failed = answers.filter((each) => 'error' in each);
  for (const { groupIdx, error } of flags.json ? [] : failed)
    io.err(`error in group ${groupIdx}: ${printable(`${error.code}: ${error.message}`)}\n`);
  if (failed.length > 0) throw new CliError('', { exit: 'told' });
};
