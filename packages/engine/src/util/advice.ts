/**
 * How a message advises emptying a data folder. A folder holds all groups of its node, and neither one group nor one
 * node can tell whether the cluster still needs it. So the advice always comes with the check that can.
 */
export const emptyFolderAdvice = (nodeId: number): string =>
  `start it with an empty folder, but only if \`gaios disk check ${nodeId}\` passes`;
