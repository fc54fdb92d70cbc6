/** What a node without the plug-in of typed machines gives to the engine's comparison of replicas. */

import type { TypedMachines } from '@gaios/engine/internal';
import { isTyped } from '@gaios/sm-base/internal';
import { loadedTooLate } from './serving/machine-services.ts';

export const NO_TYPED_MACHINES: TypedMachines = {
  // The node asks this about each machine before it runs one, and even before it refuses a value that is no machine.
  replicaOf: (machine) => {
    if (typeof machine === 'object' && machine !== null && isTyped(machine))
      throw loadedTooLate(machine.smId);
    return undefined;
  },
  sourcesOf: () => [],
  releaseOf: () => undefined,
};
