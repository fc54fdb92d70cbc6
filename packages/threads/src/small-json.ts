/** Finds the values that can cross to another thread as JSON. For a small value, JSON is several times faster than `node:v8`. */

const VALUES_MAX = 64;
/** A longer text is faster to copy than to escape. */
const TEXT_LENGTH_MAX = 1_024;

const isJsonPrimitive = (value: unknown): boolean => {
  if (typeof value === 'string') return value.length <= TEXT_LENGTH_MAX;
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  return typeof value === 'boolean' || value === null;
};

/** Undefined unless this is a plain object, or a short array without holes or named properties. */
const membersOf = (value: object): unknown[] | undefined => {
  if (Object.getPrototypeOf(value) === Object.prototype) return Object.values(value);
  if (Object.getPrototypeOf(value) !== Array.prototype) return undefined;
  const items = value as unknown[];
  return items.length < VALUES_MAX && Object.keys(items).length === items.length ? items : undefined;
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
