/**
 * Gives a release a global object of its own, since libraries such as zod and OpenTelemetry keep their settings there.
 * A context of `node:vm` would also have built-ins of its own, and a `Map` of the state would be no `instanceof Map`.
 */

import { agreedRandom } from '@gaios/machine/internal';
import { builtInNames, NODE_GLOBALS } from './platform.ts';

/** Gaios exchanges the classes while a handler runs. The others would change their meaning if they were declared. */
const UNDECLARED = ['Date', 'Error', 'RangeError', 'SyntaxError', 'eval', 'undefined'];

/**
 * The body of a function that takes `gaios$scope`, and returns `code` as a function. It puts one line before the code.
 * V8 does not optimise a lookup through `with`, so the built-ins are variables, which follow the global object.
 */
export const inScope = (code: string, parameters: readonly string[]): string => {
  const names = ['globalThis', ...builtInNames().filter((name) => !UNDECLARED.includes(name))].join();
  const variables = `let ${names}; gaios$scope.follow((own) => ({ ${names} } = own));`;
  return `with (gaios$scope.names) { ${variables} return function (${parameters.join()}) {\n${code}\n} }`;
};

export interface Scope {
  /** Resolves bare names. */
  readonly names: object;
  readonly global: object;
  /** Calls `copy` with the global object: at once, and whenever a built-in is replaced there. */
  follow(copy: (own: object) => void): void;
}

/** `replaced` takes the place of the platform's globals with those names. */
export const ownScope = (replaced: Readonly<Record<string, unknown>>): Scope => {
  let copy: ((own: object) => void) | undefined;
  const fields = {};
  const changed = (name: string | symbol, isDone: boolean): boolean => {
    if (builtInNames().includes(name as string)) copy?.(own);
    return isDone;
  };
  const own: object = new Proxy(fields, {
    defineProperty: (_, name, field) => changed(name, Reflect.defineProperty(fields, name, field)),
    deleteProperty: (_, name) => changed(name, Reflect.deleteProperty(fields, name)),
  });
  const define = (name: string, value: unknown): void =>
    void Object.defineProperty(own, name, { value, writable: true, configurable: true });
  // Getters, because Node.js loads some globals at their first use, and Gaios exchanges others for each handler.
  for (const name of [...builtInNames(), ...NODE_GLOBALS].filter((each) => each in globalThis))
    Object.defineProperty(fields, name, {
      get: (): unknown => Reflect.get(globalThis, name),
      set: (value) => {
        define(name, value);
      },
      configurable: true,
    });
  for (const [name, value] of Object.entries({ ...ownChance(), ...replaced, globalThis: own, global: own }))
    define(name, value);
  return {
    // The proxy claims the process's names, so they read as undefined. Any other name throws, as a typo should.
    names: new Proxy(fields, { has: (_, name) => name in fields || name in globalThis }),
    global: own,
    follow: (given) => (copy = given)(own),
  };
};

/** Code of the process may run within a handler on some nodes only, so it must not draw the release's random numbers. */
const ownChance = (): object => {
  const math = Object.defineProperties({}, Object.getOwnPropertyDescriptors(Math));
  const random = (): number => agreedRandom()?.next() ?? Math.random();
  // A library's own generator has a state that no checkpoint keeps, so it lasts only for the handler that has installed it.
  let assigned: { readonly value: unknown; readonly during: unknown } | undefined;
  Object.defineProperty(math, 'random', {
    get: () => (assigned !== undefined && assigned.during === agreedRandom() ? assigned.value : random),
    set: (value: unknown) => {
      assigned = { value, during: agreedRandom() };
    },
  });
  if (!('crypto' in globalThis)) return { Math: math };
  const randomUUID = (): string => agreedRandom()?.uuid() ?? crypto.randomUUID();
  const get = (real: object, name: string | symbol): unknown => {
    if (name === 'randomUUID') return randomUUID;
    // Node.js checks the receiver.
    return name === 'getRandomValues' ? crypto.getRandomValues.bind(real) : Reflect.get(real, name);
  };
  return { Math: math, crypto: new Proxy(crypto, { get }) };
};
