/** Finds changes to the built-ins, such as `BigInt.prototype.toJSON`. All releases in a process share them. */

import { printable } from '@gaios/sm-base';
import { builtInNames } from './platform.ts';

const NAMED_MAX = 5;

/** Handlers get Gaios's own, or they change only stacks. */
const HARMLESS = /^(Date\.now|Math\.random|Error\.\w*[sS]tackTrace\w*)$/;

const owners = new Map<string, object>();
const addOwner = (name: string, owner: unknown): void => {
  if (Object(owner) !== owner) return;
  owners.set(name, owner as object);
  if (typeof owner === 'function') addOwner(`${name}.prototype`, owner.prototype);
};
for (const name of [...builtInNames(), 'Buffer', 'URL']) addOwner(name, Reflect.get(globalThis, name));
addOwner('TypedArray', Object.getPrototypeOf(Uint8Array));
// Node.js 20 has no name for it.
addOwner('Iterator.prototype', Object.getPrototypeOf(Object.getPrototypeOf([].values())));

interface Property {
  readonly value?: unknown;
  readonly get?: unknown;
}

/** All properties of the built-ins, by path. It calls no getter. */
const properties = (): Map<string, unknown> => {
  const found = new Map<string, unknown>();
  for (const [name, owner] of owners)
    for (const key of Reflect.ownKeys(owner)) {
      const { value, get }: Property = Reflect.getOwnPropertyDescriptor(owner, key) ?? {};
      found.set(typeof key === 'string' ? `${name}.${key}` : `${name}[${key.description}]`, get ?? value);
    }
  return found;
};

// Taken at the import, since the module of a server may import the machines, and so apply their changes, before a node starts.
const original = properties();
// No prototype of JavaScript has an enumerable property, so such a property was assigned even earlier.
for (const name of builtInNames())
  for (const key of Object.keys(owners.get(`${name}.prototype`) ?? {}))
    original.delete(`${name}.prototype.${key}`);

/**
 * Names the built-ins that have been added, replaced or deleted in this process, for messages. Do not call it within a
 * handler.
 */
export const changedBuiltIns = (): string | undefined => {
  const present = properties();
  const paths = [...new Set([...present.keys(), ...original.keys()])].filter(
    (path) => !Object.is(present.get(path), original.get(path)) && !HARMLESS.test(path),
  );
  if (paths.length === 0) return undefined;
  const more = paths.length > NAMED_MAX ? ` and ${paths.length - NAMED_MAX} more` : '';
  return printable(paths.slice(0, NAMED_MAX).join(', ') + more);
};
