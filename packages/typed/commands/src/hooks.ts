/** The typed halves of the commands that serve both kinds of machine. */

import { readSnapshot } from '@gaios/machine/internal';
import { nodeLoader } from '@gaios/plugin/internal';
import { typedReplay } from '@gaios/plugin/replay/internal';
import { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';
import { earlierVersionsOf } from '@gaios/releases/internal';
import { decodeSkips } from '@gaios/serving/internal';
import { isMachineClass } from '@gaios/threads/internal';
import type { TypedHooks } from '@gaios/cli-base/tools/internal';
import { checkMachines } from './module/check.ts';
import { couldBeReleased } from './module/classes.ts';
import { builtRelease, openedOf } from './module/release.ts';
import { checkRelease } from './replay/release-check.ts';
import { machineOf } from './replay/replayed-machine.ts';

export const hooks: TypedHooks = {
  recipes: { LockMachine, QueueMachine, MapMachine },
  openRelease: builtRelease,
  newLoader: nodeLoader,
  earlierVersionsOf: (Class) => earlierVersionsOf(Class, isMachineClass),
  couldBeReleased,
  checkMachines,
  checkRelease: (options, hasDeployed) =>
    checkRelease({ ...options, release: openedOf(options.modules[1].built!), hasDeployed }),
  replay: typedReplay,
  machineOf,
  decodeSkips,
  readState: async (snapshot) => (await readSnapshot('`gaios export`', snapshot)).state,
};
