/** Copies the data that passes between a node and its user's program, so that neither notices the edits of the other. */

/**
 * Makes a deep copy of arrays, plain objects and bytes. Any other value, such as a function, a signal, an error or
 * shared memory, is not copied but shared, and so are the properties of `value` that `kept` names. `structuredClone` is
 * not used, because it would refuse or flatten such values.
 */
export const copyOf = <T>(value: T, kept: readonly string[] = []): T => copy(value, new Map(), kept) as T;

/** Does the work of `copyOf`. `copies` maps each visited object to its copy, so that the walk ends at a cycle. */
const copy = (value: unknown, copies: Map<object, object>, kept?: readonly string[]): unknown => {
  if (typeof value !== 'object' || value === null) return value;
  // Call the `slice` of `Uint8Array`, since the `slice` of a Buffer would make no copy.
  if (value instanceof Uint8Array) return isShared(value) ? value : Uint8Array.prototype.slice.call(value);
  if (!Array.isArray(value) && !isPlain(value)) return value;
  const known = copies.get(value);
  if (known !== undefined) return known;
  const made = (Array.isArray(value) ? value.slice() : { ...value }) as Record<string, unknown>;
  copies.set(value, made);
  for (const key of Object.keys(made)) if (kept?.includes(key) !== true) made[key] = copy(made[key], copies);
  return made;
};

const isShared = ({ buffer }: Uint8Array): boolean => buffer[Symbol.toStringTag] === 'SharedArrayBuffer';

/**
 * Whether an object is a plain object. It does not compare the prototype with `Object.prototype`, since the object may
 * come from another realm.
 */
const isPlain = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value);
  return (
    prototype === null ||
    (Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype as object, 'hasOwnProperty'))
  );
};
