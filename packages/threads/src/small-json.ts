/** Finds the values that can cross to another thread as JSON. For a small value, JSON is several times faster than `node:v8`. */

const VALUES_MAX = 64;
/** A longer text is faster to copy than to escape. */
const TEXT_LENGTH_MAX = 1_024;

const isJsonPrimitive = (value: unknown): boolean => {
  if (typeof value === 'string') return value.length <= TEXT_LENGTH_MAX;
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  return typeof value === 'boolean' || value === null;
};

/**
 * Returns the members of a small plain object, or of a short array without holes or named properties. It returns undefined
 * for anything else, and for a value with `toJSON`. A getter is not run: its member is undefined, which JSON cannot carry.
 */
const membersOf = (value: object): unknown[] | undefined => {
  const isArray = Array.isArray(value);
  const prototype = isArray ? Array.prototype : Object.prototype;
  if (Object.getPrototypeOf(value) !== prototype || 'toJSON' in value) return undefined;
  if (isArray && value.length >= VALUES_MAX) return undefined;
  const keys = Object.keys(value);
  if (keys.length >= VALUES_MAX || (isArray && keys.length !== value.length)) return undefined;
  return keys.map((key, at): unknown => Object.getOwnPropertyDescriptor(value, isArray ? at : key)?.value);
};

/** Whether JSON keeps all of the value. It would not keep that an object occurs twice. */
export const isSmallJson = (root: unknown): boolean => {
  const values = [root];
  for (let at = 0; at < values.length; at++) {
    const value = values[at];
    if (isJsonPrimitive(value)) continue;
    const members = typeof value === 'object' && values.indexOf(value) === at && membersOf(value as object);
    if (!members || values.length + members.length > VALUES_MAX) return false;
    for (const member of members) values.push(member);
  }
  return true;
};
