/** `gaios fork resolve`: gives the replicas that differ the state of one node (docs/forks.md). */

import { setTimeout as sleep } from 'node:timers/promises';
import type { GroupStatus, NodeStatus } from 'gaios/engine';
import { distinct } from '@gaios/operations/client/internal';
import { answersOf, askAll } from '../admin/ask.ts';
import type { AnsweringNode } from '../admin/cluster.ts';
import { clientsOf, finishAdmin } from '../admin/options.ts';
import { jsonLine, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { groupIdx as parseGroup, nodeId as parseNode } from '../parse.ts';
import { ranges } from '../table.ts';
import { longCall, longTimeoutOption, type LongFlags } from '../admin/long-call.ts';

interface Flags extends LongFlags {
  readonly keep: number;
  readonly group?: number;
  readonly overruleMajority?: true;
}

interface Plan {
  readonly groupIdx: number;
  readonly reloading: readonly AnsweringNode[];
  /** Nodes that should reload, and were not named or did not answer. */
  readonly missed: readonly number[];
}

/** The time for resolving a fork. That takes a checkpoint, so it is as long as the time for `checkpoint create`. */
const RESOLVE_MS = 300_000;
const LOOK_EVERY_MS = 100;

export const registerFork: Register = (parent, io) => {
  const command = parent
    .command('fork')
    .description('repair replicas whose states differ')
    .command('resolve')
    .description('keep the state of one node, and load it into the nodes that differ')
    .requiredOption('--keep <node>', 'the node whose state is right', parseNode)
    .option('--group <number>', 'this group only (default: all groups whose replicas differ)', parseGroup)
    .option('--overrule-majority', "keep that node's state even if a majority has a different state")
    .addOption(longTimeoutOption('time limit for each group', RESOLVE_MS))
    .action((flags: Flags) => resolve(flags, io));
  finishAdmin(command, 'gaios fork resolve --admin a:7201,b:7201,c:7201 --keep 2');
};

const resolve = async (flags: Flags, io: CliIo): Promise<void> => {
  const clients = await clientsOf(flags, io);
  const answering = answersOf(
    await askAll(clients, async (client) => ({ client, status: await client.status() })),
  );
  const nodes = [...new Map(answering.map((each) => [each.status.nodeId, each])).values()];
  const kept = nodes.find(({ status }) => status.nodeId === flags.keep);
  if (kept === undefined)
    throw new CliError(
      `node ${flags.keep} has not answered: name it with --admin, or keep another node if it is down`,
    );
  if (flags.group !== undefined && groupOf(kept.status, flags.group) === undefined)
    throw notRun(flags.keep, flags.group);
  const forked = nodes.flatMap(({ status }) =>
    status.groups.flatMap((group) => (group.forks || needsState(group) ? group.groupIdx : [])),
  );
  const groups = distinct(forked).filter((each) => (flags.group ?? each) === each);
  // All are checked before the first is changed.
  const plans = groups.map((groupIdx) => planOf(groupIdx, kept, nodes, flags));
  for (const plan of plans) {
    await carryOut(plan, kept, flags, io);
    if (!flags.json) io.out(lineOf(plan, flags.keep));
  }
  const resolved = plans.map(({ groupIdx, reloading, missed }) => ({
    groupIdx,
    reloaded: idsOf(reloading),
    missed,
  }));
  if (flags.json) io.out(jsonLine({ kept: flags.keep, groups: resolved }));
  else if (plans.length === 0) io.out('No replica is known to differ. Nothing was changed.\n');
  if (plans.some(({ missed }) => missed.length > 0)) throw new CliError('', { exit: 'told' });
};

/** @throws CliError if the node cannot be kept */
export const planOf = (
  groupIdx: number,
  kept: AnsweringNode,
  nodes: readonly AnsweringNode[],
  flags: Flags,
): Plan => {
  const { keep } = flags;
  const own = groupOf(kept.status, groupIdx);
  if (own === undefined) throw notRun(keep, groupIdx);
  if (nodes.some(({ status }) => (groupOf(status, groupIdx)?.gid || own.gid) !== own.gid))
    throw new CliError(
      `the nodes belong to different clusters: they have different gids for group ${groupIdx}`,
    );
  if (own.condition === 'damaged')
    throw new CliError(`group ${groupIdx}: the state of node ${keep} is damaged. Keep another node`);
  const forks = nodes.flatMap(({ status }) => groupOf(status, groupIdx)?.forks ?? []);
  const replicaOf = (nodeId: number): GroupStatus | undefined =>
    nodes.flatMap(({ status }) => (status.nodeId === nodeId && groupOf(status, groupIdx)) || [])[0];
  // An earlier command may have told a node to reload that had no fork itself.
  const differs = (nodeId: number): boolean =>
    forks.some((fork) => fork.nodeId === nodeId) || needsState(replicaOf(nodeId));
  const voters = own.members.filter(({ role }) => role !== 'learner').map(({ nodeId }) => nodeId);
  const isMajority = (some: readonly number[]): boolean =>
    2 * voters.filter((id) => some.includes(id)).length > voters.length;
  const others = own.members
    .map(({ nodeId }) => nodeId)
    .filter((id) => id !== keep && (differs(keep) || differs(id)));
  const reloading = nodes.filter(({ status }) => others.includes(status.nodeId));
  const missed = others.filter((id) => !idsOf(reloading).includes(id));
  if (!isMajority(voters.filter((id) => !missed.includes(id))))
    throw new CliError(`group ${groupIdx}: node ${ranges(missed)} must take part: name it with --admin`);
  // A node that needs a checkpoint has no state to agree with. One that has not answered counts if it may have outvoted.
  const isOutvoted = forks.some((fork) => fork.nodeId === keep && fork.cause !== 'split');
  const hasState = (replica?: GroupStatus): boolean =>
    replica === undefined ? isOutvoted : replica.state !== 'joining';
  const agreeing = voters.filter((id) => !differs(id) && hasState(replicaOf(id)));
  if (differs(keep) && isMajority(agreeing) && flags.overruleMajority === undefined)
    throw new CliError(
      `group ${groupIdx}: node ${keep} differs from the majority, nodes ${ranges(agreeing)}. ` +
        'Keep one of those, or add --overrule-majority to discard their state',
    );
  if (wouldWaitForReloading(own, nodes, reloading))
    throw new CliError(
      `group ${groupIdx}: node ${keep} is too far behind, and can only catch up by loading the state of another node. ` +
        'Keep another node',
    );
  return { groupIdx, reloading, missed };
};

const needsState = (replica?: GroupStatus): boolean =>
  replica?.condition === 'loading' || replica?.condition === 'damaged';

/** Whether the kept replica needs a checkpoint that only the reloading nodes have. They would wait for it in turn. */
const wouldWaitForReloading = (
  { groupIdx, chosenUpTo }: GroupStatus,
  nodes: readonly AnsweringNode[],
  reloading: readonly AnsweringNode[],
): boolean => {
  const ahead = nodes.filter(({ status }) => (groupOf(status, groupIdx)?.chosenUpTo ?? 0) > chosenUpTo);
  const lacksLog = ({ status }: AnsweringNode): boolean =>
    (groupOf(status, groupIdx)?.minChosen ?? 0) > chosenUpTo + 1;
  return ahead.length > 0 && ahead.every((each) => reloading.includes(each) && lacksLog(each));
};

/** The others stop first, so that they cannot outvote the kept state any more. */
const carryOut = async (
  { groupIdx, reloading }: Plan,
  kept: AnsweringNode,
  flags: Flags,
  io: CliIo,
): Promise<void> => {
  const { keep: from } = flags;
  const options = longCall(flags, io, RESOLVE_MS);
  const { timeoutMs, byProgress, onUnderWay } = options;
  let untilMs = performance.now() + timeoutMs;
  for (const { client } of reloading) await client.post('/fork/reload', { group: groupIdx, from }, options);
  await kept.client.post('/fork/keep', { group: groupIdx, timeoutMs }, options);
  for (const { client, status } of reloading) {
    if (byProgress) untilMs = performance.now() + timeoutMs;
    for (
      let now = await client.status();
      groupOf(now, groupIdx)?.state === 'stalled';
      now = await client.status()
    ) {
      const operations = now.progress?.filter((each) => each.groupIdx === groupIdx) ?? [];
      onUnderWay(operations);
      if (byProgress)
        untilMs = Math.max(
          untilMs,
          ...operations.map(({ idleMs }) => performance.now() - idleMs + timeoutMs),
        );
      if (performance.now() > untilMs)
        throw new CliError(
          `node ${status.nodeId} has not loaded group ${groupIdx} yet: watch \`gaios status\``,
        );
      await sleep(LOOK_EVERY_MS, undefined, { signal: io.signal });
    }
  }
};

const lineOf = ({ groupIdx, reloading, missed }: Plan, keep: number): string => {
  const loaded = reloading.length === 0 ? '' : `, and node ${ranges(idsOf(reloading))} has loaded it`;
  const left =
    missed.length === 0
      ? ''
      : ` Node ${ranges(missed)} was not reached: repeat the command, and name that node with --admin.`;
  return `group ${groupIdx}: node ${keep} keeps its state${loaded}.${left}\n`;
};

const groupOf = ({ groups }: NodeStatus, groupIdx: number): GroupStatus | undefined =>
  groups.find((group) => group.groupIdx === groupIdx);

const idsOf = (nodes: readonly AnsweringNode[]): number[] => nodes.map(({ status }) => status.nodeId);

const notRun = (nodeId: number, groupIdx: number): CliError =>
  new CliError(`node ${nodeId} does not run group ${groupIdx}: resolve one group at a time, with --group`);
