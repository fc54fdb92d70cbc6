/** Lets a workload act as an operator, who calls the nodes directly. */

import { GaiosError } from '@gaios/sm-base';
import type { World } from '@gaios/testkit-base/internal';
import type { Node } from 'gaios/engine';

export type SimNode = World['nodes'][number];

/** Makes a call in the process of a node, if that runs. The call may be refused; any other error fails the run. */
export const callAt = (
  world: World,
  { node, process, isUp }: SimNode,
  call: (node: Node) => Promise<unknown>,
): void => {
  if (!isUp || node === undefined) return;
  process?.enter(
    () =>
      void call(node).catch((error: unknown) => {
        if (!(error instanceof GaiosError)) world.watcher.fail(error);
      }),
  );
};
