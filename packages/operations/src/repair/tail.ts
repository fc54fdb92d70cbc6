/**
 * Decides what becomes of the instances above the certain ones. The dead nodes may have chosen values that no remaining
 * folder has; nobody can tell. As a new leader would (rule 3 in docs/internals/invariants.md), the repair keeps the
 * value with the highest ballot for each instance, up to the first gap. A value after a gap may depend on what is lost,
 * so it is given up unless it is known to be chosen. Lost instances become no-ops, so that nothing of the old
 * generation stays open.
 */

import { encodeBatch, InvariantViolation, type LogRecord } from '@gaios/sm-base';
import type { RepairedGroup, TailInstance } from './model.ts';
import type { Witness } from './agreement.ts';

export const NO_OP = encodeBatch({ timeMs: 0, proposals: [] });

interface Left {
  readonly nodeId: number;
  readonly record: LogRecord;
}

/** Every instance from `certainUpTo + 1` to the last one for which any folder has a value, in order. */
export const tailOf = (certainUpTo: number, witnesses: readonly Witness[]): readonly TailInstance[] => {
  const left = bestOf(certainUpTo, witnesses);
  const last = Math.max(certainUpTo, ...left.keys());
  const known = [...left].filter(([, { record }]) => record.chosen).map(([instanceId]) => instanceId);
  const knownUpTo = Math.max(certainUpTo, ...known);
  const tail: TailInstance[] = [];
  let isOpen = true;
  for (let instanceId = certainUpTo + 1; instanceId <= last; instanceId++) {
    const found = left.get(instanceId);
    if (found === undefined && instanceId > knownUpTo) isOpen = false;
    tail.push(found !== undefined && isOpen ? kept(found) : lost(instanceId));
  }
  return tail;
};

/** The last instance whose value the repair keeps. */
export const lastKept = ({ certainUpTo, tail }: RepairedGroup): number =>
  tail.findLast(({ fate }) => fate !== 'lost')?.instanceId ?? certainUpTo;

const kept = ({ nodeId, record }: Left): TailInstance => {
  const { instanceId, ballot, chosen, value } = record;
  return { instanceId, fate: chosen ? 'chosen' : 'accepted', from: nodeId, ballot, value };
};

const lost = (instanceId: number): TailInstance => ({
  instanceId,
  fate: 'lost',
  from: 0,
  ballot: 0,
  value: NO_OP,
});

const bestOf = (certainUpTo: number, witnesses: readonly Witness[]): Map<number, Left> => {
  const best = new Map<number, Left>();
  for (const { nodeId, sight } of witnesses) {
    for (const record of sight.tail) {
      if (record.instanceId <= certainUpTo) continue;
      const before = best.get(record.instanceId);
      if (before === undefined || isBetter(record, before.record))
        best.set(record.instanceId, { nodeId, record });
    }
  }
  return best;
};

const isBetter = (a: LogRecord, b: LogRecord): boolean => {
  const isSame = Buffer.from(a.value).equals(b.value);
  const mustBeSame = a.chosen && b.chosen ? true : a.ballot === b.ballot && !a.chosen && !b.chosen;
  // One value per instance and ballot (rule 2), and one chosen value per instance (rule 5).
  if (mustBeSame && !isSame)
    throw new InvariantViolation('one value for each ballot and choice', { instanceId: a.instanceId });
  if (a.chosen !== b.chosen) return a.chosen;
  return a.ballot > b.ballot;
};
