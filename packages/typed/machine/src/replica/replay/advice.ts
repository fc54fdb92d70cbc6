/** Tells the user of a class of Gaios 0.2.0 what to do. */

const PAGE = '(CHANGELOG.md, "Classes of 0.2.0")';

export const onlyReplays = (name: string): string =>
  `${name} extends a class of gaios/migrate, which only replays old data. ` +
  `Copy ${name} into a typed machine, and name the old class there as \`static previous\` ${PAGE}`;

export const lacksOldClass = (name: string): string =>
  `the data of ${name} was written by a Machine, a SqliteMachine or version 1 of a recipe, and this node does not have that class. ` +
  `Let the old class import its base from gaios/migrate, and name it in the new class as \`static previous\` ${PAGE}`;

export const extendsNewRecipe = (name: string): string =>
  `${name}.previous extends the present version of a recipe. ` +
  `If it stands for version 1, let it extend LockMachineV1, QueueMachineV1 or MapMachineV1 from gaios/migrate ${PAGE}`;
