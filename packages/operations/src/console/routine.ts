/** What a status reports, although it needs nobody's attention. */

/** A node that has joined a group has this among its `membershipSteps` until it restarts. All releases use these words. */
export const isRoutineStep = (line: string): boolean => line.startsWith('this disk is bound');
