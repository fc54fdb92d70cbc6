/** Compares the states of a user's machines on bytes when the cluster is at rest. Until then, a hash that takes time is left out. */

import { whileReadable } from '@gaios/sm-base/internal';
import { violated } from './checkers/violation.ts';
import { originalOf } from './machine/overriding.ts';
import type { RealFiles } from './machine/real-files.ts';
import type { World } from './world.ts';

/** @throws SimViolation */
export const compareFinalHashes = async ({ living, roster }: World, files: RealFiles): Promise<void> => {
  const firsts = new Map<string, { readonly nodeId: number; readonly hash: string }>();
  for (const node of living) {
    const { nodeId } = node;
    for (const [groupIdx, recorders] of node.checkpoints.witnesses) {
      if (!roster.isBound(node, groupIdx)) continue;
      for (const { smId, inner } of recorders) {
        const machine = originalOf(inner);
        const what = `stateHash of machine ${smId} in group ${groupIdx} on node ${nodeId}`;
        let hash: string | undefined;
        let thrown: string | undefined;
        const read = (): Uint8Array | Promise<Uint8Array> | undefined => {
          try {
            return machine.stateHash?.(groupIdx, undefined, { version: 1 });
          } catch (error) {
            thrown = String(error);
            return undefined;
          }
        };
        const take = async (): Promise<void> => {
          const bytes = await whileReadable(machine, read);
          hash = bytes && Buffer.from(bytes).toString('hex');
        };
        await files.waited(take(), what);
        if (thrown !== undefined)
          violated('state', `at the end, ${what} throws, so its replicas cannot be compared: ${thrown}`);
        if (hash === undefined) continue;
        const first = firsts.get(`${groupIdx}/${smId}`) ?? { nodeId, hash };
        firsts.set(`${groupIdx}/${smId}`, first);
        if (first.hash === hash) continue;
        violated(
          'audit',
          `at the end, machine ${smId} in group ${groupIdx} has a different stateHash on node ${nodeId} than on node ${first.nodeId}`,
        );
      }
    }
  }
};
