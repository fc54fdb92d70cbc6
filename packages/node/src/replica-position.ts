/** The part of a group's status that is cheap to read. The simulator asks for it after almost every event. */

import type { Group, SlotTable } from '@gaios/engine/internal';
import type { GroupStatus } from '@gaios/services/internal';

export type ReplicaPosition = Pick<
  GroupStatus,
  'state' | 'leader' | 'ballot' | 'chosenUpTo' | 'executedUpTo'
> & {
  readonly checksum: number;
  readonly slots: SlotTable;
};

export const positionOf = ({ state: { state }, view, executor }: Group): ReplicaPosition => ({
  state,
  leader: view.leader,
  ballot: view.ballot,
  chosenUpTo: view.chosenUpTo,
  executedUpTo: executor.executedUpTo,
  checksum: executor.checksum,
  slots: executor.slots,
});
