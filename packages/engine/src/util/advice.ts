/**
 * How a message advises emptying a data folder. A folder holds all groups of its node, and neither one group nor one
 * node can tell whether the cluster still needs it. So the advice always comes with the check that can.
 */
export const emptyFolderAdvice = (nodeId: number): string =>
  `start it with an empty folder, but only if \`gaios disk check ${nodeId}\` passes`;

/** The way out for a group that was created and cannot be bootstrapped. The command refuses a group that has data. */
export const destroyAdvice = (groupIdx: number): string =>
  `Start the missing voters. If they are gone for good, run \`gaios group destroy ${groupIdx}\`, and create the group again with other members`;
