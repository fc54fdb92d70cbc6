/**
 * One step of the 32-bit hashes by which replicas are compared. It is one-to-one in either argument, so a single difference
 * never cancels out. Nodes of different releases compare these hashes: to change it, raise `SCHEME` in the engine's `audits/`.
 */
export const mix = (hash: number, word: number): number => {
  const product = Math.imul(hash ^ word, 0x9e3779b1);
  return ((product ^ (product >>> 15)) + 0x7f4a7c15) | 0;
};
