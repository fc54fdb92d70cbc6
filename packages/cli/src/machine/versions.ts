/** What `gaios status` says about the versions of the user's machines. A machine that has only version 1 gets no line. */

import { printable } from '@gaios/sm-base';
import type { GroupStatus, NodeStatus } from 'gaios';
import { distinct, groupBy, grouped } from '@gaios/operations/client/internal';
import { groupsText, nodesText } from '../table.ts';
import { isRecipe, machinesOf } from './report.ts';

interface Replica {
  readonly nodeId: number;
  readonly group: GroupStatus;
  readonly absentLearners: readonly number[];
}

export const machineVersionsText = (answers: readonly NodeStatus[]): string =>
  [...typedLines(answers), ...linesOnBytes(answers)].map((line) => `${printable(line)}\n`).join('');

/** `machineLines` says what the upgrade of a typed machine waits for. */
const typedLines = (answers: readonly NodeStatus[]): string[] =>
  machinesOf(answers)
    .filter((machine) => !isRecipe(machine) && machine.versions.some(({ version }) => version > 1))
    .flatMap(({ name, versions }) =>
      versions
        .filter(({ version }) => version > 0)
        .map(({ version, groups }) => `${name} has version ${version} in ${groupsText(groups)}.`),
    );

/** Groups with the same text share a line. */
const linesOnBytes = (answers: readonly NodeStatus[]): string[] => {
  const replicas = answers.flatMap(({ nodeId, groups, absentLearners = [] }) =>
    groups.map((group) => ({ nodeId, group, absentLearners })),
  );
  const standings = [...groupBy(replicas, ({ group }) => group.groupIdx)].flatMap(([groupIdx, all]) =>
    distinct(all.flatMap(({ group }) => group.versions ?? []).map(({ smId }) => smId)).map((smId) => ({
      groupIdx,
      ...standingOf(smId, all),
    })),
  );
  return grouped(standings, ({ has, waits }) => has + waits).map(
    (some) => `${some[0].has} in ${groupsText(some.map(({ groupIdx }) => groupIdx))}.${some[0].waits}`,
  );
};

const standingOf = (smId: number, replicas: readonly Replica[]): { has: string; waits: string } => {
  const known = new Map(
    replicas.map(({ nodeId, group }) => [
      nodeId,
      group.versions?.find((each) => each.smId === smId) ?? { inForce: 1, own: 1 },
    ]),
  );
  const inForce = Math.max(...Array.from(known.values(), (each) => each.inForce));
  const newest = Math.max(...Array.from(known.values(), (each) => each.own));
  const has = `State machine ${smId} has version ${inForce}`;
  if (newest <= inForce) return { has, waits: '' };
  const members = distinct(replicas.flatMap(({ group }) => group.members.map(({ nodeId }) => nodeId)));
  const older = members.filter((nodeId) => (known.get(nodeId)?.own ?? newest) < newest);
  const unknown = members.filter(
    (nodeId) => !known.has(nodeId) && !replicas.some((each) => each.absentLearners.includes(nodeId)),
  );
  const sentences = [
    older.length > 0
      ? `Version ${newest} waits until it runs on ${nodesText(older)}.`
      : `Version ${newest} is not in force yet.`,
    ...(unknown.length > 0 ? [`It may wait for ${nodesText(unknown)} (not asked, or no answer).`] : []),
  ];
  return { has, waits: ` ${sentences.join(' ')}` };
};
