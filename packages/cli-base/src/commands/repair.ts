/**
 * `gaios repair`: lets a cluster that has lost its quorum for good continue from the remaining data folders, or from the
 * nodes that still run.
 */

import { planRepair } from '@gaios/operations/internal';
import { askFirst } from '../admin/ask.ts';
import { clientsOf, finishAdmin, type AdminFlags } from '../admin/options.ts';
import { jsonLine, withExamples, withJson, type Register } from '../command.ts';
import { usageError } from '../failure.ts';
import { purposeOption, requirePurpose, tellOfCopy, type PurposeFlags } from '../purpose.ts';
import { applyRepair, type Applied } from '../repair/apply.ts';
import { planJson, planText } from '../repair/describe.ts';
import { onlinePlanText, onlineResultText } from '../repair/describe-online.ts';
import { conflictsIn, conflictsWarning } from '../log/slots.ts';
import { withSurvivors } from '../repair/survey.ts';
import { table } from '../table.ts';

interface Flags {
  readonly json: boolean;
}

interface PlanFlags extends Flags {
  readonly restored: boolean;
}

interface ApplyFlags extends Flags, PurposeFlags {
  readonly planHash: string;
}

interface OnlineFlags extends AdminFlags, PurposeFlags {
  readonly planHash?: string;
  readonly restart?: true;
}

const ONLINE_MS = 120_000;
const FOLDERS = 'data folders of all remaining nodes, which must be stopped';

export const registerRepair: Register = (parent, io) => {
  const repair = parent
    .command('repair')
    .description('continue without the dead nodes when a quorum is lost for good, or from snapshots');
  const plan = repair
    .command('plan')
    .description('show what is left, what may be lost, and what a repair would do; changes nothing')
    .option(
      '--restored',
      'the folders are snapshots or copies: repair every group, even if it has a quorum',
      false,
    )
    .argument('<folders...>', FOLDERS)
    .action((folders: string[], flags: PlanFlags) => {
      const planned = withSurvivors(folders, (survivors) => planRepair(survivors, flags));
      io.out(flags.json ? jsonLine(planJson(planned)) : planText(planned));
    });
  withExamples(
    withJson(plan),
    'gaios repair plan /srv/gaios-1 /srv/gaios-2',
    'gaios repair plan --restored /mnt/node-1 /mnt/node-2 /mnt/node-3',
  );
  const apply = repair
    .command('apply')
    .description('carry out the plan with this hash; if it is interrupted, run it again')
    .requiredOption('--plan-hash <hash>', 'hash printed by `gaios repair plan`')
    .addOption(purposeOption())
    .argument('<folders...>', FOLDERS)
    .action(async (folders: string[], flags: ApplyFlags) => {
      requirePurpose(flags, 'repair');
      const applied = await applyRepair(folders, flags.planHash, {
        as: flags.as,
        onFolder: (nodeId, what) => {
          if (!flags.json) io.err(`node ${nodeId}: ${what === 'begins' ? 'writing' : 'done'}\n`);
        },
      });
      const conflicts = await conflictsIn(folders, io.signal);
      const slots = conflicts.length > 0 && { slotConflicts: conflicts };
      io.out(flags.json ? jsonLine({ hash: flags.planHash, applied, ...slots }) : appliedText(applied));
      io.err(conflictsWarning(conflicts));
      tellOfCopy(applied.find(({ copyId }) => copyId !== undefined)?.copyId, flags, io);
    });
  withExamples(
    withJson(apply),
    'gaios repair apply --plan-hash 0123456789abcdef0123456789abcdef --as production /srv/gaios-1 /srv/gaios-2',
  );
  registerOnline(repair, io);
};

const registerOnline: Register = (repair, io) => {
  const online = repair
    .command('online')
    .description('repair the nodes that still run; without --plan-hash, only show the plan')
    .option('--plan-hash <hash>', 'confirm the plan with this hash; each node applies it at its next start')
    .addOption(purposeOption())
    .option('--restart', 'then end the processes; the platform must restart them on the same folders')
    .action(async (flags: OnlineFlags) => {
      const { planHash, restart = false, as } = flags;
      if (restart && planHash === undefined)
        throw usageError('--restart needs --plan-hash. Run the command without either to see the plan');
      if (planHash !== undefined) requirePurpose(flags, 'repair');
      const plan = await askFirst(await clientsOf(flags, io), (client) =>
        client.post('/repair', { planHash, restart, as }, { signal: io.signal, timeoutMs: ONLINE_MS }),
      );
      if (flags.json) io.out(jsonLine(plan));
      else io.out(planHash === undefined ? onlinePlanText(plan) : onlineResultText(plan, restart));
      tellOfCopy(plan.copyId, flags, io);
    });
  finishAdmin(online, 'gaios repair online --admin 127.0.0.1:7200 --secret-file secret');
};

const appliedText = (applied: readonly Applied[]): string => {
  const rows = applied.map(({ nodeId, groups, folder }) => [
    nodeId,
    groups.length === 0 ? 'nothing to do' : `${groups.length} repaired`,
    folder,
  ]);
  return [
    `${table(['node', 'groups', 'folder'], rows)}\n`,
    'Start these nodes now. If a folder goes back to another host, move it there without keeping a copy, and run\n',
    '`gaios disk adopt` on it before the first start. Never start the removed nodes on their old folders.\n',
  ].join('');
};
