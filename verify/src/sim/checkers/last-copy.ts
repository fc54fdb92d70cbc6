/** Checks that no node deletes the last copy of anything that was chosen (verify/README.md, "Deletions"). */

import { violated } from '@gaios/testkit-base/internal';

export interface CopyDisk {
  /** The instances of the checkpoints that survive any crash. */
  checkpoints(groupIdx: number): number[];
  peek(groupIdx: number): { readonly records: readonly { readonly instanceId: number }[] };
}

/** Call when a node has deleted its checkpoint of this instance, with the disks of all nodes. */
export const checkLastCopy = (
  { nodeId, groupIdx, instanceId }: Readonly<Record<'nodeId' | 'groupIdx' | 'instanceId', number>>,
  disks: readonly CopyDisk[],
): void => {
  let next = Math.max(0, ...disks.flatMap((disk) => disk.checkpoints(groupIdx))) + 1;
  if (next > instanceId) return;
  const logged = new Set(disks.flatMap((disk) => disk.peek(groupIdx).records.map((each) => each.instanceId)));
  while (logged.has(next)) next++;
  if (next > instanceId) return;
  violated(
    'last copy',
    `node ${nodeId} deletes its checkpoint ${instanceId} of group ${groupIdx}, and no disk has instance ${next} any more`,
  );
};
