/** `gaios log dump|verify`: reads a log, and changes nothing (docs/debugging.md). */

import { readdir } from 'node:fs/promises';
import { Option } from 'commander';
import { isS3 } from '@gaios/backups/internal';
import { printable, type SMFac } from '@gaios/sm-base';
import {
  callsOf,
  carriesCode,
  decodeValue,
  faithfulJson,
  machineName,
  makeMachines,
  type GroupLog,
  type LogSource,
} from '@gaios/backups/restore/internal';
import { ADMIN_VARIABLE, clientsOf, withAdmin, type AdminFlags } from '../../admin/options.ts';
import { withFetching, type FetchFlags } from '../../checkpoint/fetch.ts';
import { jsonLine, withExamples, withJson, type Register } from '../../command.ts';
import { CliError, usageError } from '../../failure.ts';
import type { CliIo } from '../../io.ts';
import { entriesOf, type Entry } from '../../log/entries.ts';
import { withLogFolder } from '../../log/folder.ts';
import { withNodes, type Excerpt, type NodesSource } from '../../log/nodes.ts';
import { verifyGroup, type Verified } from '../../log/verify.ts';
import { loadMachines } from '../../module/machines-module.ts';
import { groupIdx, INSTANCE_MAX, instanceId } from '../../parse.ts';
import { loadHooks } from '../../plugin.ts';
import { restoreContext } from '../../restore/context.ts';
import { findHistory, noHistory } from '../../restore/destination.ts';
import { dumpArchive } from '../../restore/dump.ts';
import { table, timeText } from '../../table.ts';
import { withScratch } from '../../temporary.ts';
import { time, TIMES } from '../../time.ts';
import { checkRange, registerLogReplay } from './replay.ts';

const FOLDER = 'data folder of a stopped node, or a copy of it';

interface DumpFlags extends AdminFlags, FetchFlags {
  readonly group: number;
  readonly from?: number;
  readonly to?: number;
  /** ms since 1970, like `until`. */
  readonly since?: number;
  readonly until?: number;
  readonly module?: string;
}

type Held = Excerpt['held'];

interface DumpParts {
  readonly held: Held;
  readonly machines: SMFac | undefined;
  readonly stalledAt: number | undefined;
  readonly isOfFolder: boolean;
}

interface VerifyFlags {
  readonly json?: true;
  readonly group?: number;
}

export const registerLog: Register = (parent, io) => {
  const log = parent.command('log').description('show, verify and replay the log');
  const dump = log
    .command('dump')
    .description('show a range of instances, with a line for each command and its caller')
    .argument('[source]', `${FOLDER}; or the destination of backups with a log; omit it with --admin`)
    .addOption(new Option('--group <index>', 'the group').argParser(groupIdx).default(0))
    .option('--from <instance>', 'first instance (default: the oldest in the log)', instanceId)
    .option('--to <instance>', 'last instance (default: the newest)', instanceId)
    .option('--since <time>', `first time, ${TIMES}`, time)
    .option('--until <time>', 'last time', time)
    .option('--module <file>', 'decode commands with the codecs of the machines that this module exports')
    .option('--json', 'print a line of JSON for each command')
    .action((source: string | undefined, flags: DumpFlags) => runDump(source, flags, io));
  withExamples(
    withFetching(withAdmin(dump)),
    'gaios log dump /srv/gaios --from 1200 --to 1250',
    'gaios log dump --admin a:7201 --secret-file secret --since 10m',
    'gaios log dump s3://backups/shop --since "2026-03-01 14:00 +01:00" --until "2026-03-01 14:10 +01:00"',
  );
  const verify = log
    .command('verify')
    .description(
      'check all values, their chain of checksums and the checkpoints; exit code 1 if any is damaged',
    )
    .argument('<folder>', FOLDER)
    .option('--group <index>', 'only this group', groupIdx)
    .action((folder: string, flags: VerifyFlags) => runVerify(folder, flags, io));
  withExamples(withJson(verify), 'gaios log verify /srv/gaios');
  registerLogReplay(log, io);
};

const runDump = async (path: string | undefined, flags: DumpFlags, io: CliIo): Promise<void> => {
  const { admin, group, since: sinceMs = -Infinity, until: untilTime } = flags;
  checkRange(flags);
  if (sinceMs > (untilTime ?? Infinity)) throw usageError('--since is after --until');
  if (path === undefined ? !(admin ?? io.env[ADMIN_VARIABLE]) : admin !== undefined)
    throw usageError(
      "name one of these: a data folder, the backups' destination, or running nodes with --admin",
    );
  const module = flags.module === undefined ? undefined : await loadMachines(flags.module);
  const dumpLog = async (log: GroupLog, source?: LogSource, held: Held = log.meta): Promise<void> => {
    const made = module && source && (await makeMachines(source, log, module));
    try {
      await dumpEntries(
        log,
        {
          held,
          machines: made?.machines,
          stalledAt: source?.stalledAt?.(group),
          isOfFolder: source?.kind === 'folder',
        },
        flags,
        io,
      );
    } finally {
      await made?.close();
    }
  };
  const dump = async (source: LogSource): Promise<void> => dumpLog(await source.open(group), source);
  const dumpNodes = async (source: NodesSource): Promise<void> => {
    const { log, held, lacksStatus } = await source.excerpt(group, flags);
    // The machines need only the releases, which group 0 has at the end of its log.
    const open = async (idx: number): Promise<GroupLog> =>
      (await source.excerpt(idx, { from: INSTANCE_MAX })).log;
    await dumpLog(log, { ...source, open }, held);
    if (lacksStatus)
      io.err(
        `To see which commands were executed, and which were skipped, add --from ${log.meta.minChosen}.\n`,
      );
  };
  if (path === undefined) return withNodes(await clientsOf(flags, io), io.signal, dumpNodes);
  const history = await findHistory(path, { needsLog: true, untilMs: untilTime }, flags, io);
  const wanted = { group, sinceMs, untilTime, needsSource: module !== undefined };
  if (history !== undefined)
    return withScratch((scratch) =>
      dumpArchive(history, wanted, restoreContext(flags, io, scratch), dumpLog),
    );
  if (isS3(path) || (await readdir(path).catch(() => [])).some((name) => /gid\d/.test(name)))
    throw await noHistory(path, flags, io);
  return withLogFolder(path, io.signal, dump);
};

const dumpEntries = async (
  log: GroupLog,
  { held, machines, stalledAt, isOfFolder }: DumpParts,
  flags: DumpFlags,
  io: CliIo,
): Promise<void> => {
  const typed = (await loadHooks())?.replay;
  const { minChosen, chosenUpTo } = held;
  const { from = minChosen, to = INSTANCE_MAX, since = -Infinity, until = Infinity, json } = flags;
  // The lines are printed as they are read, so the widths cannot depend on them.
  const line = lineWith(Math.max('instance'.length, String(chosenUpTo).length + 4));
  let count = 0;
  let firstMs: number | undefined;
  const provenUpTo = Math.max(0, ...log.checkpoints.map(({ manifest }) => manifest.instanceId));
  let unproven: number | undefined;
  for await (const entry of entriesOf(log, from, to, stalledAt)) {
    firstMs ??= entry.nowMs;
    if (entry.nowMs < since) continue;
    if (entry.nowMs > until) break;
    if ((await io.drained?.()) === false) return;
    if (count++ === 0 && !json) io.out(line(['instance', 'time', 'origin', 'machine', 'status', 'command']));
    if (entry.status === 'executed' && entry.instanceId > provenUpTo) unproven ??= entry.instanceId;
    const { proposal } = entry;
    const command =
      proposal && (await decodeValue(typed, proposal.smId, proposal.payload, machines?.get(proposal.smId)));
    io.out(json ? `${faithfulJson(recordOf(entry, command))}\n` : rowsOf(entry, command).map(line).join(''));
  }
  if (isOfFolder && !json && unproven !== undefined)
    io.err(
      `From instance ${unproven} on, "executed" may also mean that the node had stalled before it got there. A data folder does not record that.\n`,
    );
  const isLate = flags.since !== undefined && from === minChosen && minChosen > 1 && since < (firstMs ?? 0);
  const begin = isLate ? `, and begins at ${timeText(firstMs!)}` : '';
  if (count === 0 || Math.max(from, 1) < minChosen || isLate)
    io.err(`The log of group ${log.groupIdx} holds ${rangeText(held, 'instances ')}${begin}.\n`);
};

const rangeText = ({ minChosen, chosenUpTo }: Held, before = ''): string =>
  chosenUpTo < minChosen ? 'no instances' : `${before}${minChosen}-${chosenUpTo}`;

const lineWith =
  (instanceWidth: number) =>
  (cells: readonly string[]): string =>
    `${cells.map((cell, at) => cell.padEnd([instanceWidth, 24, 6, 10, 8][at] ?? 0)).join('  ')}\n`;

const rowsOf = ({ instanceId: id, nowMs, status, proposal }: Entry, command: unknown): string[][] => {
  if (proposal === undefined) return [[String(id), timeText(nowMs), '-', '-', status, 'no-op']];
  const { batchIndex, nodeId, smId, requestId, ifMasterVersion } = proposal;
  const conditions = [
    requestId === undefined ? '' : ` (request ${requestId.number} of ${printable(requestId.clientId)})`,
    ifMasterVersion === undefined ? '' : ` (if the master has version ${ifMasterVersion})`,
  ];
  const position = batchIndex === 0 ? String(id) : `${id}.${batchIndex}`;
  const cells = [position, timeText(nowMs), String(nodeId), machineName(smId), status];
  return callsOf(command).map((call) => [...cells, call + conditions.join('')]);
};

const recordOf = ({ instanceId: id, nowMs, status, proposal }: Entry, command: unknown): object => {
  if (proposal === undefined) return { instanceId: id, nowMs, status };
  const { batchIndex, nodeId, storageId, boot, seq, smId, requestId, ifMasterVersion, payload } = proposal;
  return {
    instanceId: id,
    batchIndex,
    nowMs,
    status,
    origin: { nodeId, storageId, boot, seq },
    smId,
    ...(requestId !== undefined && { requestId }),
    ...(ifMasterVersion !== undefined && { ifMasterVersion }),
    command,
    ...(!carriesCode(smId, command) && { value: Buffer.from(payload).toString('base64') }),
  };
};

const runVerify = (path: string, flags: VerifyFlags, io: CliIo): Promise<void> =>
  withLogFolder(path, io.signal, async (folder) => {
    const groups: Verified[] = [];
    for (const index of flags.group === undefined ? folder.groupIdxs : [flags.group])
      groups.push(await verifyGroup(folder, folder.group(index)));
    const damaged = groups.some(({ problems }) => problems.length > 0);
    io.out(flags.json ? jsonLine({ damaged, groups }) : verifiedText(groups));
    if (damaged) throw new CliError('the log is damaged', { exit: 'told' });
  });

const verifiedText = (groups: readonly Verified[]): string => {
  const rows = groups.map((each) => [
    each.groupIdx,
    rangeText(each),
    each.checkpoints.join(', ') || undefined,
    each.problems.length === 0 ? 'intact' : 'DAMAGED',
  ]);
  const lines = groups.flatMap((each) =>
    each.problems.map((text) => `group ${each.groupIdx}: ${printable(text)}\n`),
  );
  return table(['group', 'log', 'checkpoints', 'state'], rows) + lines.join('');
};
