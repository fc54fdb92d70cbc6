/** The source text of a machine, by which the comparison of replicas tells whether its class was edited. */

import { REPLICA } from '@gaios/sm-base/internal';
import { STRICT } from '../protocol/classes.ts';

/** The text of the user's classes, with those of earlier versions. Those of Gaios differ between its releases. */
export const sourcesOf = (machine: object): string[] => {
  const classes = new Set([(Object.getPrototypeOf(machine) as object).constructor]);
  for (const each of classes) {
    for (const next of [Object.getPrototypeOf(each), Reflect.get(each, 'previous')] as unknown[])
      if (typeof next === 'function' && isUsers(next.prototype as object | undefined)) classes.add(next);
  }
  return [...classes].map(String);
};

const isUsers = (prototype: object = {}): boolean =>
  REPLICA in prototype && !Object.hasOwn(prototype, REPLICA) && !Object.hasOwn(prototype, STRICT);
