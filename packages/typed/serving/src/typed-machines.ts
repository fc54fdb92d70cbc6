/** Shows `Machine`s to the engine's comparison of replicas. */

import { REPLICA, replicaOf, STRICT } from '@gaios/machine';
import type { TypedMachines } from '@gaios/engine/internal';

/** The text of the user's classes, with those of earlier versions. Those of Gaios differ between its releases. */
const sourcesOf = (machine: object): string[] => {
  const classes = new Set([(Object.getPrototypeOf(machine) as object).constructor]);
  for (const each of classes) {
    for (const next of [Object.getPrototypeOf(each), Reflect.get(each, 'previous')] as unknown[])
      if (typeof next === 'function' && isUsers(next.prototype as object | undefined)) classes.add(next);
  }
  return [...classes].map(String);
};

const isUsers = (prototype: object = {}): boolean =>
  REPLICA in prototype && !Object.hasOwn(prototype, REPLICA) && !Object.hasOwn(prototype, STRICT);

const releaseOf = (machine: object, groupIdx: number): number | undefined => {
  const replica = replicaOf(machine);
  if (replica?.loadRelease === undefined) return undefined;
  const { strict } = replica.header(groupIdx);
  return strict?.release === undefined ? 0 : strict.version;
};

export const typedMachines: TypedMachines = { replicaOf, sourcesOf, releaseOf };
