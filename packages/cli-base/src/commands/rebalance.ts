/** `gaios rebalance` and `gaios drain`: move replicas and masters between the nodes (docs/membership.md). */

import { setTimeout as sleep } from 'node:timers/promises';
import { printable } from '@gaios/sm-base';
import type { Command } from 'commander';
import { absentLearnersIn, refuseIfManaged, statusesOf } from '../admin/managed.ts';
import { clientsOf, withAdmin } from '../admin/options.ts';
import { jsonLine, withExamples, withJson, type Register } from '../command.ts';
import type { CliIo } from '../io.ts';
import { integer, nodeId, repeated } from '../parse.ts';
import { execute } from '../placement/execute.ts';
import { planDrain, planRebalance, type GroupPlan, type Layout } from '../placement/plan.ts';
import { checkAllSeen, survey, type Survey } from '../placement/survey.ts';
import { isMove, movesText, sharesOf, sharesText, summaryText } from '../placement/text.ts';
import { longCall, longTimeoutOption, type LongFlags } from '../admin/long-call.ts';

interface Flags extends LongFlags {
  readonly plan?: true;
  readonly concurrency: number;
}

/** The most replicas that a group can have: as many as a cluster can have nodes. */
const REPLICAS_MAX = 128;
const CONCURRENCY = 4;
/** All requests may go to one node, whose admin port takes 64 connections and must still answer probes. */
const CONCURRENCY_MAX = 32;
/** Enough to copy a large checkpoint. */
const GROUP_MS = 600_000;

export const registerRebalance: Register = (parent, io) => {
  const rebalance = parent
    .command('rebalance')
    .description('spread the replicas and masters of all groups evenly over the nodes and zones')
    .requiredOption('--replicas <count>', 'number of voters in each group', integer(1, REPLICAS_MAX))
    .action(async (flags: Flags & { readonly replicas: number }) => {
      const { before, absent } = await surveyFor(flags, io);
      await carryOut(before, (layout) => planRebalance(layout, flags.replicas, absent), flags, io);
    });
  withExamples(
    withMoves(rebalance),
    'gaios rebalance --replicas 3 --plan --admin a:7201,b:7201,c:7201,d:7201',
    'gaios rebalance --replicas 3',
  );
};

export const registerDrain: Register = (parent, io) => {
  const drain = parent
    .command('drain')
    .description('move all replicas and masters of a node to the others')
    .argument('<node...>', 'ids of the nodes to drain; they may be down', repeated(nodeId))
    .action(async (nodeIds: readonly number[], flags: Flags) => {
      const { before, absent } = await surveyFor(flags, io, nodeIds);
      await carryOut(before, (layout) => planDrain(layout, nodeIds, absent), flags, io);
    });
  withExamples(withMoves(drain), 'gaios drain 4 --plan', 'gaios drain 4 5');
};

const withMoves = (command: Command): Command =>
  withJson(withAdmin(command))
    .option('--plan', 'show the moves without making them')
    .option(
      '--concurrency <count>',
      'number of groups to move at a time',
      integer(1, CONCURRENCY_MAX),
      CONCURRENCY,
    )
    .addOption(longTimeoutOption('time limit for each group; completed moves are not undone', GROUP_MS));

/** Absent learners need not answer, and get no replica. */
const surveyFor = async (
  flags: Flags,
  io: CliIo,
  drained?: readonly number[],
): Promise<{ readonly before: Survey; readonly absent: readonly number[] }> => {
  const clients = await clientsOf(flags, io);
  const statuses = await statusesOf(clients);
  if (flags.plan === undefined) refuseIfManaged(statuses, drained);
  const absent = absentLearnersIn(statuses);
  return { before: await survey(clients, [...(drained ?? []), ...absent]), absent };
};

const carryOut = async (
  before: Survey,
  planOf: (layout: Layout) => readonly GroupPlan[],
  flags: Flags,
  io: CliIo,
): Promise<void> => {
  const finish = (last: Survey, text: string, result: object): void => {
    if (!flags.json) io.out(text);
    checkAllSeen(last);
    if (flags.json) io.out(jsonLine(result));
  };
  const plan = planOf(before.layout);
  const moves = plan.filter(isMove);
  const listed = moves.map(({ groupIdx, from, to }) => ({ groupIdx, from, to }));
  if (flags.plan) {
    const nodes = sharesOf(
      before.layout.nodes,
      plan.map(({ to }) => to),
    );
    const head = moves.length === 0 ? '' : `${movesText(moves)}\n`;
    const text = `${head}${summaryText(moves)}\n${sharesText(nodes)}`;
    return finish(before, text, { moves: listed, nodes });
  }
  if (!flags.json) io.err(summaryText(moves));
  const after = await execute(before, planOf, {
    concurrency: flags.concurrency,
    ...longCall(flags, io, GROUP_MS),
    nowMs: () => performance.now(),
    sleep: (ms) => sleep(ms),
    progress: (line) => void (flags.json ?? io.err(`${printable(line)}\n`)),
  });
  const nodes = sharesOf(after.layout.nodes, after.layout.groups);
  finish(after, sharesText(nodes), { moves: listed, nodes });
};
