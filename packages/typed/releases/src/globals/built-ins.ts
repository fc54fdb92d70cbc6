/** Finds changes to the built-ins, such as `BigInt.prototype.toJSON`. All releases in a process share them. */

import { printable } from '@gaios/sm-base';
import { builtInNames } from './platform.ts';

const NAMED_MAX = 5;

/** Gaios puts its own there, or they change only stacks. */
const HARMLESS = /^(Date\.now|Math\.random|String\.prototype\.codePointAt|Error\.\w*[sS]tackTrace\w*)$/;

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
// So `gaios serve` imports this file before that module.
// `gaios/engine` imports this file only when a node starts, so it misses the changes that were made until then.
const original = properties();
// No prototype of JavaScript has an enumerable property, so such a property was assigned even earlier.
for (const name of builtInNames())
  for (const key of Object.keys(owners.get(`${name}.prototype`) ?? {}))
    original.delete(`${name}.prototype.${key}`);

const changedSince = (before: Map<string, unknown>, present: Map<string, unknown>): string[] =>
  [...new Set([...present.keys(), ...before.keys()])].filter(
    (path) => !Object.is(present.get(path), before.get(path)) && !HARMLESS.test(path),
  );

const named = (paths: readonly string[]): string | undefined => {
  if (paths.length === 0) return undefined;
  const more = paths.length > NAMED_MAX ? ` and ${paths.length - NAMED_MAX} more` : '';
  return printable(paths.slice(0, NAMED_MAX).join(', ') + more);
};

/**
 * Names the built-ins that have been added, replaced or deleted in this process, for messages. Do not call it within a
 * handler.
 */
export const changedBuiltIns = (): string | undefined => named(changedSince(original, properties()));

/**
 * Whether the change only adds a name, as the polyfill of a standard does. Code that does not use the name cannot notice it.
 * An enumerable property of a prototype shows in `for…in`, and JavaScript calls `toJSON` and `then` by itself.
 */
const isPolyfill = (path: string): boolean => {
  if (original.has(path)) return false;
  const [, owner, key] = /^(.*\.prototype)\.(.*)$/.exec(path) ?? [];
  if (owner === undefined || key === undefined) return true;
  return key !== 'toJSON' && key !== 'then' && !Object.keys(owners.get(owner) ?? {}).includes(key);
};

/**
 * Call it before a release is loaded, and its result afterwards. That names the built-ins which the release has changed, apart
 * from polyfills. The process may have imported the same module before, so an earlier change counts if `code` assigns it, too.
 */
export const watchBuiltIns = (): ((code: string) => string | undefined) => {
  const before = properties();
  return (code) => {
    const present = properties();
    const recent = new Set(changedSince(before, present));
    const isAssigned = (path: string): boolean =>
      code.split(path).some((after, at) => at > 0 && /^\s*(\?\?|\|\|)?=[^=]/.test(after));
    const isOwn = (path: string): boolean => recent.has(path) || isAssigned(path);
    return named(changedSince(original, present).filter((path) => !isPolyfill(path) && isOwn(path)));
  };
};
