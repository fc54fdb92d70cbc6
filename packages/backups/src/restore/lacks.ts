/** Whether a backup has all groups: those in its own list, and those that its checkpoint of group 0 names. */

import { GaiosError, printable } from '@gaios/sm-base';
import type { ListedGroup } from '../backups/contents.ts';
import { groupsNamedBy, type OldGroup } from '../backups/old-group.ts';
import type { Found } from '../replay/find.ts';
import { distinct, grouped } from '../util/lists.ts';
import { ranges } from '@gaios/sm-base/internal';

/** `zero`: group 0 of the backup, if it can be read. */
export const lacksOf = ({ checkpoints, contents }: Found, zero: OldGroup | undefined): ListedGroup[] => {
  const listed = new Map(contents?.groups.map((group) => [group.groupIdx, group]));
  const present = new Set(checkpoints.map(({ groupIdx }) => groupIdx));
  const all = distinct([0, ...listed.keys(), ...(zero === undefined ? [] : groupsNamedBy(zero))]);
  const destroyed = new Set(contents?.destroyed?.map(({ groupIdx }) => groupIdx));
  return all.flatMap((groupIdx) => {
    if (destroyed.has(groupIdx)) return [];
    const { kind, id, problem } = listed.get(groupIdx) ?? {};
    // A group that the list lacks may have been added from the export of another node.
    if (present.has(groupIdx)) return id === undefined || problem === undefined ? [] : listed.get(groupIdx)!;
    const lost = 'the backup was made with this group, but its files are missing here: copy it again';
    return {
      groupIdx,
      kind,
      problem: id === undefined ? (problem ?? 'the backup does not contain it') : lost,
    };
  });
};

/** One line for all groups with the same problem. */
const lackLines = (lacks: readonly ListedGroup[]): string[] => {
  const lineOf = ({ id, problem }: ListedGroup, groups = ''): string =>
    `${id === undefined ? 'no' : 'only an older'} checkpoint of group ${groups} (${printable(problem ?? '')})`;
  return grouped(lacks, lineOf).map((some) => lineOf(some[0], ranges(some.map(({ groupIdx }) => groupIdx))));
};

/** Empty for a whole backup. */
export const lacksText = (lacks: readonly ListedGroup[]): string =>
  lacks.length === 0
    ? ''
    : `The backup is PARTIAL. It has:\n${lackLines(lacks)
        .map((line) => `  ${line}\n`)
        .join('')}`;

export const incomplete = (lacks: readonly ListedGroup[], advice: string): GaiosError =>
  new GaiosError('CHECKPOINT_INCOMPLETE', `the backup has ${lackLines(lacks).join(', and ')}. ${advice}`, {
    facts: { groups: lacks.map(({ groupIdx }) => groupIdx) },
  });
