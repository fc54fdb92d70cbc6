/**
 * Computes `find` only once for each object. Used for what is derived from a configuration: configurations never
 * change, and every turn of every group needs these results several times.
 */
export const once = <K extends object, T extends object>(find: (of: K) => T) => {
  const found = new WeakMap<K, T>();
  return (of: K): T => {
    let result = found.get(of);
    if (result === undefined) found.set(of, (result = find(of)));
    return result;
  };
};
