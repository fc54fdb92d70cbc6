/** What `gaios status` and `gaios machine list` say about each machine. */

import { printable } from '@gaios/sm-base';
import type { NodeStatus } from 'gaios/engine';
import type { MachineSummary, WaitingUpgrade } from '@gaios/operations/internal';
import { summarizeMachines } from '@gaios/operations/client/internal';
import { counted, groupsText, nodesText, ranges } from '../table.ts';
import { oldClassesOf, type LogKept, type OldClasses } from '../classes/old-classes.ts';

export interface MachineReport extends MachineSummary {
  /** Only if some node has a class that is no longer in force in any group. */
  readonly oldClasses?: OldClasses;
}

export const machinesOf = (answers: readonly NodeStatus[]): MachineReport[] => {
  const statuses = [...new Map(answers.map((status) => [status.nodeId, status])).values()];
  const nodes = statuses.map(({ nodeId, version, peers, groups }) => ({
    nodeId,
    version,
    groups,
    down: peers.filter(({ state }) => state !== 'up').map((peer) => peer.nodeId),
  }));
  return summarizeMachines(nodes).map((summary) => {
    // The adoption of releases says by itself when the classes can go.
    const oldClasses = statuses.some(({ releases }) => releases?.target)
      ? undefined
      : oldClassesOf(summary, statuses);
    return oldClasses === undefined ? summary : { ...summary, oldClasses };
  });
};

/** The ids of the recipes, by the names of their classes. Importing those classes would slow down `gaios status`. */
export const RECIPE_IDS: Readonly<Record<string, number>> = {
  LockMachine: 99_000_001,
  QueueMachine: 99_000_002,
  MapMachine: 99_000_003,
};

/** The old classes of the recipes are part of Gaios, so a user can neither delete nor keep them. */
export const isRecipe = ({ smId, name }: MachineSummary): boolean => RECIPE_IDS[name] === smId;

/** A command of `gaios machine` for this machine, as one can paste it into a shell. */
export const commandFor = (verb: string, { name, smId }: Pick<MachineSummary, 'name' | 'smId'>): string =>
  `\`gaios machine ${verb} ${/^[A-Za-z_]\w*$/.test(name) ? name : smId}\``;

/** One line for each thing that needs the operator. */
export const machineLines = (machine: MachineReport): string[] => {
  const { upgrades, counts, failures, withDeadLetters, withFullOutbox, withStoppedMessages } = machine;
  const oldClasses = isRecipe(machine) ? undefined : machine.oldClasses;
  const failed = failures.map(({ name, count }) => `${name} (${counted(count, 'time')})`).join(', ');
  const lines = [
    machine.unreadableGroups.length > 0 &&
      `its version and counts in ${groupsText(machine.unreadableGroups)} are unknown, because the replicas that answered are stalled or stopped.`,
    ...upgrades.map((upgrade) => upgradeText(upgrade, machine)),
    failures.length > 0 && `handlers have failed: ${failed}. ${commandFor('failures', machine)} says why.`,
    counts.deadLetters > 0 &&
      `${counted(counts.deadLetters, 'dead letter')} in ${groupsText(withDeadLetters)}. See ${commandFor('dead-letters', machine)}.`,
    withFullOutbox.length > 0 && `the outbox is full in ${groupsText(withFullOutbox)}.`,
    withStoppedMessages.length > 0 &&
      `messages from ${groupsText(withStoppedMessages)} have stopped after a repair or restore. See ${commandFor('messages', machine)}.`,
    machine.withStuckMessages.length > 0 &&
      `messages from ${groupsText(machine.withStuckMessages)} have waited for more than 30 seconds. See ${commandFor('messages', machine)}.`,
    oldClasses?.canGo === true &&
      `no replica needs version ${ranges(oldClasses.versions)} any more. You can delete the old class.`,
    oldClasses?.canGo === false && keepText(oldClasses, machine),
  ];
  return lines.filter((line) => line !== false).map((line) => printable(`${machine.name}: ${line}`));
};

export const upgradeText = (
  { to, groups, waitsFor, isHeld, isMigrationFailing, waitsForGroup }: WaitingUpgrade,
  machine: MachineSummary,
): string => {
  const what = `the upgrade to version ${to} in ${groupsText(groups)}`;
  if (waitsFor.length > 0)
    return `${what} ${isHeld ? 'is held, and ' : ''}waits until that version runs on ${nodesText(waitsFor)}.`;
  if (isMigrationFailing)
    return `${what} fails in its migration. ${commandFor('failures', machine)} says why.`;
  if (waitsForGroup !== undefined)
    return `${what} waits until its migration can be tried in group ${waitsForGroup}. To go ahead without that, run ${commandFor('upgrade', machine)} with --group.`;
  return isHeld
    ? `${what} is held. Release it with ${commandFor('upgrade', machine)}.`
    : `${what} is under way.`;
};

const LOG_KEPT: Readonly<Record<LogKept, string>> = {
  'no-checkpoints': 'cannot make checkpoints, so it deletes no log',
  'cleaner-paused': 'deletes no log, because its log cleaner is paused',
  'checkpoint-due': 'has not made a checkpoint since the upgrade. Its log says why if that fails',
  'in-use': 'deletes that log 30 seconds after its start, and once no other replica is still reading it',
};

/** Why an old class has to stay. */
const keepText = (oldClasses: OldClasses, machine: MachineSummary): string => {
  const { versions, neededBy, logKept, neverCalled, unheard } = oldClasses;
  const reasons = [
    neededBy.length > 0 && `The log of ${groupsText(neededBy)} still needs it.`,
    logKept !== undefined &&
      `In group ${logKept.groupIdx}, node ${logKept.nodeId} ${LOG_KEPT[logKept.because]}.`,
    neverCalled.length > 0 &&
      `It was never called in ${groupsText(neverCalled)}, and might begin there with the old class: run ${commandFor('upgrade', machine)}.`,
    unheard.length > 0 &&
      `Not all groups on ${nodesText(unheard)} have answered: name all nodes with --admin.`,
  ].filter((reason) => reason !== false);
  return `keep the class of version ${ranges(versions)}. ${reasons.join(' ')}`;
};
