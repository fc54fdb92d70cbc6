/** Formats memberships, plans and results of changes for people. Groups with the same text share one entry. */

import { printable } from '@gaios/sm-base';
import type { Membership } from 'gaios/engine';
import { groupBy, grouped } from '@gaios/operations/client/internal';
import type { AnswerOf, WireError } from '@gaios/operations/internal';
import type { ChangeAnswer, PlanAnswer, WirePlan } from '../admin/wire.ts';
import { groupRanges, table } from '../table.ts';
import { lackOf, stepWords } from './words.ts';

/** The first digits of a disk id, enough to tell disks apart. */
const DISK_LENGTH = 8;

type Cells = readonly (string | number)[];

export const membershipText = ({ groups }: AnswerOf<'/membership'>): string =>
  grouped(groups, (group) => JSON.stringify(memberRows(group)))
    .map((alike) => `${headOf(alike)}\n${table(['node', 'role', 'address', 'disk'], memberRows(alike[0]))}`)
    .join('\n');

const headOf = (alike: readonly Membership[]): string => {
  const versions = [...new Set(alike.map(({ version }) => version))];
  const [version = 0] = versions;
  const said = versions.length === 1 ? `version ${version}` : 'versions differ (see --json)';
  return `group ${groupRanges(alike)}, ${version === 0 && versions.length === 1 ? 'not bootstrapped or not learned yet' : said}`;
};

const memberRows = ({ members, outgoing = [] }: Membership): Cells[] => {
  const isJoint = outgoing.length > 0;
  const row = (member: Membership['members'][number], role: string): Cells => [
    member.nodeId,
    role,
    member.address,
    member.storageId === '' ? 'not bound' : member.storageId.slice(0, DISK_LENGTH),
  ];
  return [
    ...members.map((member) => row(member, isJoint ? `${member.role} of the new side` : member.role)),
    ...outgoing.map((member) => row(member, `${member.role} of the old side`)),
  ];
};

export const planText = ({ groups }: PlanAnswer): string => {
  const parts = groupBy(groups, (group) =>
    'error' in group ? `${errorText(group.error)}\n` : onePlan(group.plan),
  );
  return [...parts].map(([text, alike]) => `group ${groupRanges(alike)}\n${text}`).join('\n');
};

const onePlan = ({ steps, stages, nodes, refusals }: WirePlan): string => {
  if (steps.length === 0) return 'nothing to do\n';
  const stageRows = stages.map(({ after, sides, counted, holds, critical }) => [
    after === 'now' ? 'now' : stepWords[after],
    sides.map(({ voters, needed }) => `${needed} of ${voters.join(' ')}`).join(' and '),
    counted.join(' '),
    holds ? 'yes' : 'NO',
    critical.length === 0 ? 'none' : critical.join(' '),
  ]);
  const lacks = nodes.flatMap((node) => lackOf(node) ?? []);
  return [
    ...steps.map(({ kind }, at) => `  ${at + 1}. ${stepWords[kind]}\n`),
    table(
      ['after', 'quorum', 'live and caught up', 'has quorum', 'loses it if one of these fails'],
      stageRows,
    ),
    ...lacks.map((lack) => `${lack}\n`),
    ...refusals.map((refusal) => `refused unless forced: ${errorText(refusal)}\n`),
  ].join('');
};

export const changeText = ({ groups }: ChangeAnswer): string => {
  const alike = groupBy(groups, (group) => JSON.stringify(endOf(group)));
  const rows = [...alike].map(([cells, each]) => [groupRanges(each), ...(JSON.parse(cells) as string[])]);
  return table(['groups', 'result', 'members'], rows);
};

const endOf = (group: ChangeAnswer['groups'][number]): string[] => {
  if ('error' in group) return [errorText(group.error), '-'];
  if ('unchanged' in group) return ['already done', '-'];
  const { members, steps } = group.changed;
  const who = members.map(({ nodeId, role }) => `${nodeId}${role === 'learner' ? ' (learner)' : ''}`);
  return [steps.length === 0 ? 'already done' : 'done', who.join(', ')];
};

const errorText = ({ code, message }: WireError): string =>
  printable(code === undefined ? message : `${code}: ${message}`);
