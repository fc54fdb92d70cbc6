/**
 * Returns a deadline for work that is not urgent, between half of `withinMs` and all of `withinMs` from now. The
 * deadline is rounded so that many groups of a node get the same one, and their work shares a turn, a network payload
 * and a disk sync.
 */
export const sharedDeadline = (nowMs: number, withinMs: number): number => {
  const stepMs = withinMs / 2;
  return (Math.floor(nowMs / stepMs) + 2) * stepMs;
};
