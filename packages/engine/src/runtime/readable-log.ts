/** A group's log as the admin port gives it to `gaios log replay`. */

import type { CheckpointStore } from '@gaios/checkpoint';
import type { LogRecord, ReadRange } from '@gaios/sm-base';
import { candidates } from '../checkpoints/startup.ts';
import type { Group } from '../group/group.ts';

export interface ReadableLog {
  readonly gid: number;
  readonly life: number;
  readonly minChosen: number;
  /** The last instance that is chosen, and can be read. */
  readonly chosenUpTo: number;
  /** The ids of the checkpoints at which a replay can start, because the log continues from them without a gap. */
  readonly checkpoints: readonly string[];
  read(range: Omit<ReadRange, 'groupIdx'>): Promise<readonly LogRecord[]>;
}

export const readableLog = (group: Group, store: CheckpointStore | undefined): ReadableLog => {
  const { configuration, minChosen } = group.view;
  const chosenUpTo = group.executor.availableUpTo;
  const { usable } = candidates(store?.list(group.groupIdx) ?? [], { configuration, minChosen, chosenUpTo });
  return {
    gid: configuration.gid,
    life: configuration.life ?? 0,
    minChosen,
    chosenUpTo,
    checkpoints: usable.map(({ id }) => id),
    read: (range) => group.logRepair.read(range),
  };
};
