/** Replaces methods of a user's machine without changing the object, which the user may hand to a later process again. */

import type { StateMachine } from '@gaios/sm-base';

const ORIGINAL = Symbol('original');

/** The object whose methods `overriding` has replaced. */
export const originalOf = (machine: StateMachine): StateMachine => {
  const original = Reflect.get(machine, ORIGINAL) as StateMachine | undefined;
  return original === undefined ? machine : originalOf(original);
};

export const overriding = (machine: StateMachine, methods: Partial<StateMachine>): StateMachine =>
  // A proxy may not replace the members of a frozen target.
  new Proxy(Object.isFrozen(machine) ? (Object.create(machine) as StateMachine) : machine, {
    get: (_, name): unknown => {
      if (name === ORIGINAL) return machine;
      const found: unknown = Reflect.get(machine, name);
      if (typeof found !== 'function') return found;
      return Object.hasOwn(methods, name) ? Reflect.get(methods, name) : found.bind(machine);
    },
  });
