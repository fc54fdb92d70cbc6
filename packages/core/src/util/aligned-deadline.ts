/**
 * A deadline for what is not urgent: more than half of `withinMs` from now, and no more than all of it. Many groups of a
 * node arrive at the same one, so what they do then shares a turn, a payload and a sync.
 */
export const sharedDeadline = (nowMs: number, withinMs: number): number => {
  const stepMs = withinMs / 2;
  return (Math.floor(nowMs / stepMs) + 2) * stepMs;
};
