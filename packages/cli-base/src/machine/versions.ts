/** What `gaios status` and `gaios machine list` say about the user's classes and their versions. */

import { printable } from '@gaios/sm-base';
import type { NodeStatus } from 'gaios/engine';
import type { StateMachineSummary } from '@gaios/operations/internal';
import { summarizeStateMachines } from '@gaios/operations/client/internal';
import { groupsText, nodesText, shortRanges } from '../table.ts';
import { isRecipe, machinesOf } from './report.ts';

/** Of the `StateMachine` classes that wait for no upgrade, only the first `countMax` get a line. */
export const machineVersionsText = (answers: readonly NodeStatus[], countMax = Infinity): string => {
  const all = summarizeStateMachines(answers);
  const hidden = new Set(all.filter(({ upgrade }) => upgrade === undefined).slice(countMax));
  const lines = [
    ...typedLines(answers),
    ...all.filter((each) => !hidden.has(each)).map(stateMachineLine),
    ...(hidden.size > 0 ? [`\`gaios machine list\` shows ${hidden.size} more.`] : []),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
};

/** A typed machine that has only version 1 gets no line. `machineLines` says what its upgrade waits for. */
const typedLines = (answers: readonly NodeStatus[]): string[] =>
  machinesOf(answers)
    .filter((machine) => !isRecipe(machine) && machine.versions.some(({ version }) => version > 1))
    .flatMap(({ name, versions }) =>
      versions
        .filter(({ version }) => version > 0)
        .map(({ version, groups }) => `${name} has version ${version} in ${groupsText(groups)}.`),
    );

export const stateMachineLine = ({ smId, name, version, groups, upgrade }: StateMachineSummary): string => {
  const where = `${groups.length === 1 ? 'group' : 'groups'} ${shortRanges(groups)}`;
  const has = `State machine ${smId}${name ? ` (${name})` : ''} has version ${version} in ${where}.`;
  if (upgrade === undefined) return has;
  const { to, waitsFor, unheard, heldBack } = upgrade;
  const reasons = [
    ...(heldBack === undefined
      ? []
      : [
          `Version ${heldBack.version} is held back, because its migrations have failed in a trial. The log of node ${heldBack.nodeId} has the error. Correct the step or the rows.`,
        ]),
    ...(waitsFor.length > 0 ? [`Version ${to} waits until it runs on ${nodesText(waitsFor)}.`] : []),
  ];
  const sentences = [
    has,
    ...(reasons.length > 0 ? reasons : [`Version ${to} is not in force yet.`]),
    ...(unheard.length > 0 ? [`It may wait for ${nodesText(unheard)} (not asked, or no answer).`] : []),
  ];
  return sentences.join(' ');
};

export const classText = ({ name }: StateMachineSummary): string =>
  name === undefined ? '(unknown)' : name || '(anonymous)';
