/**
 * Returns the wording with which a message advises emptying a data folder. A folder holds all groups of its node, and
 * neither one group nor one node can tell whether the cluster still needs it. So the advice always names `gaios disk
 * check`, which can tell.
 */
export const emptyFolderAdvice = (nodeId: number): string =>
  `start it with an empty folder, but only if \`gaios disk check ${nodeId}\` passes`;

/**
 * Returns the advice for a group that was created but cannot be bootstrapped. It is safe, since `gaios group destroy`
 * refuses a group that has data.
 */
export const destroyAdvice = (groupIdx: number): string =>
  `Start the missing voters. If they are gone for good, run \`gaios group destroy ${groupIdx}\`, and create the group again with other members`;
