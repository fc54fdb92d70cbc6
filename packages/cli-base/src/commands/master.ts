/** `gaios master …`: lists the masters of the groups, and moves them to other nodes. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import type { AnswerOf } from '@gaios/operations/internal';
import { grouped } from '@gaios/operations/client/internal';
import { listGroups } from '../admin/all-groups.ts';
import { askAll } from '../admin/ask.ts';
import type { AdminClient, PostOptions } from '../admin/client.ts';
import { clientsOf, finishAdmin, withAdmin, type AdminFlags, type TimedFlags } from '../admin/options.ts';
import { jsonLine, withExamples, withJson, type Register } from '../command.ts';
import { CliError, reported, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { groupIdx, nodeId, timeoutOption } from '../parse.ts';
import { groupRanges, table, type Cell } from '../table.ts';

const TRANSFER_MS = 10_000;
/** Short, because a drop does not wait for other nodes. */
const DROP_MS = 1_000;

export const registerMaster: Register = (parent, io) => {
  const master = parent.command('master').description('show and change the masters of groups');
  registerList(master, io);
  registerTransfer(master, io);
  registerDrop(master, io);
  registerBalance(master, io);
};

const postOptions = (io: CliIo, timeoutMs: number): PostOptions => ({ signal: io.signal, timeoutMs });

const withTimeout = (command: Command, what: string): Command =>
  command.addOption(timeoutOption(what, TRANSFER_MS));

const mastersOf = (clients: readonly AdminClient[], group?: number): Promise<AnswerOf<'/master'>> =>
  listGroups(clients, group, (client, query) => client.get('/master', { query }));

const registerList = (parent: Command, io: CliIo): void => {
  const command = parent
    .command('list')
    .description('list the masters of the groups that the named nodes run')
    .option('--group <number>', 'this group only (default: all groups)', groupIdx)
    .action(async (flags: AdminFlags & { readonly group?: number }) => {
      const answer = await mastersOf(await clientsOf(flags, io), flags.group);
      io.out(flags.json ? jsonLine(answer) : listText(answer));
    });
  finishAdmin(command, 'gaios master list --admin 127.0.0.1:7201');
};

const listText = ({ groups }: AnswerOf<'/master'>): string => {
  const cellsOf = ({ master, leader }: (typeof groups)[number]): Cell[] => [
    masterText(master),
    leader === 0 ? 'none' : leader,
  ];
  const alike = grouped(groups, (group) => JSON.stringify(cellsOf(group)));
  const rows = alike.map((some) => [...cellsOf(some[0]), some.length, groupRanges(some)]);
  return table(
    ['master', 'leader', 'count', 'groups'],
    rows.toSorted((a, b) => String(a[0]).localeCompare(String(b[0]), 'en', { numeric: true })),
  );
};

const masterText = (master: AnswerOf<'/master'>['groups'][number]['master']): string | number => {
  if (master === undefined) return 'not used';
  return master.node === 0 ? 'none' : master.node;
};

const registerTransfer = (parent: Command, io: CliIo): void => {
  const command = parent
    .command('transfer')
    .description('hand a group over to another voter, without losing operations')
    .argument('<group>', 'index of the group', groupIdx)
    .argument('<node>', 'id of the voter that becomes master', nodeId)
    .action(async (group: number, to: number, flags: TimedFlags) => {
      const clients = await clientsOf(flags, io);
      const master = await masterOf(clients, group);
      const fields = { group, nodeId: to, timeoutMs: flags.timeout };
      const done =
        master.node === to
          ? { groupIdx: group, ...master }
          : await (
              await clientOf(clients, master.node, group)
            ).post('/master/transfer', fields, postOptions(io, flags.timeout));
      io.out(flags.json ? jsonLine(done) : `node ${to} is master of group ${group}\n`);
    });
  withExamples(
    withTimeout(withJson(withAdmin(command)), 'time limit; after it, the old master keeps the group'),
    'gaios master transfer 3 2 --admin 127.0.0.1:7201 --admin 127.0.0.1:7202',
  );
};

const registerDrop = (parent: Command, io: CliIo): void => {
  const command = parent
    .command('drop')
    .description('make the master give up a group, so that the other voters elect a new one')
    .argument('<group>', 'index of the group', groupIdx)
    .action(async (group: number, flags: AdminFlags) => {
      const clients = await clientsOf(flags, io);
      const { node } = await masterOf(clients, group);
      const client = await clientOf(clients, node, group);
      const done = await client.post('/master/drop', { group }, postOptions(io, DROP_MS));
      io.out(flags.json ? jsonLine(done) : `the master of group ${group} has stepped down\n`);
    });
  finishAdmin(command, 'gaios master drop 3 --admin 127.0.0.1:7201');
};

const registerBalance = (parent: Command, io: CliIo): void => {
  const command = parent
    .command('balance')
    .description(
      'make the named nodes hand groups over, until those with the highest priority lead equal shares',
    )
    .action(async (flags: TimedFlags) => {
      const answers = await balance(await clientsOf(flags, io), flags, io);
      io.out(flags.json ? jsonLine({ nodes: answers }) : balanceText(answers));
      const failed = answers.flatMap((answer) => answer.failed);
      if (failed.length > 0) throw reported(flags, `${failed.length} groups could not be handed over`);
    });
  withExamples(
    withTimeout(withJson(withAdmin(command)), 'time limit for each group'),
    'gaios master balance --admin 127.0.0.1:7201 --admin 127.0.0.1:7202 --admin 127.0.0.1:7203',
  );
};

/** Time limit for one node, ms. It may hand over thousands of groups. */
const BALANCE_MS_MAX = 600_000;
/** More than one, because a node that has just begun to lead a group cannot hand it over yet. */
const BALANCE_ROUNDS = 4;
const BALANCE_REST_MS = 500;

/** Repeats the balancing until nothing fails. Returns each node's last answer, with the groups moved in all rounds. */
const balance = async (
  clients: readonly AdminClient[],
  flags: TimedFlags,
  io: CliIo,
): Promise<readonly AnswerOf<'/master/balance'>[]> => {
  const answers = new Map<number, AnswerOf<'/master/balance'>>();
  for (let round = 1; round <= BALANCE_ROUNDS; round++) {
    for (const client of clients) {
      const options = postOptions(io, BALANCE_MS_MAX);
      const answer = await client.post('/master/balance', { timeoutMs: flags.timeout }, options);
      const moved = [...(answers.get(answer.nodeId)?.moved ?? []), ...answer.moved];
      answers.set(answer.nodeId, { ...answer, moved });
    }
    if ([...answers.values()].every(({ failed }) => failed.length === 0)) break;
    if (round < BALANCE_ROUNDS) await sleep(BALANCE_REST_MS, undefined, { signal: io.signal });
  }
  return [...answers.values()];
};

const balanceText = (answers: readonly AnswerOf<'/master/balance'>[]): string => {
  const rows = answers.map(({ nodeId: id, leads, moved, failed }) => [
    id,
    moved.length,
    leads,
    failed.map(({ groupIdx: at, error }) => `${at}: ${error.code ?? error.message}`).join('; ') || 'none',
  ]);
  return table(['node', 'handed over', 'leads now', 'failed'], rows);
};

/** @throws CliError NOT_MASTER if the group has no known master */
const masterOf = async (
  clients: readonly AdminClient[],
  group: number,
): Promise<{ readonly node: number; readonly version: number }> => {
  const { groups } = await mastersOf(clients, group);
  const { node = 0, version = 0 } = groups[0]?.master ?? {};
  if (node !== 0) return { node, version };
  throw new CliError(`group ${group} has no known master`, { code: 'NOT_MASTER' });
};

/** Only the master itself can hand over a group. @throws CliError if its admin port was not named */
const clientOf = async (
  clients: readonly AdminClient[],
  node: number,
  group: number,
): Promise<AdminClient> => {
  const heard = await askAll(clients, (client) => client.status());
  const found = heard.find((each) => 'answer' in each && each.answer.nodeId === node);
  if (found !== undefined) return found.client;
  throw usageError(`node ${node} is master of group ${group}: name its admin port, too`);
};
