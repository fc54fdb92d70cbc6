/** The table of all commands. To add a command, add a row to one of the `*-commands.ts` files. */

import type { Command } from './command.ts';
import { connectionCommands } from './connection-commands.ts';
import { expiryCommands } from './expiry-commands.ts';
import { keyCommands } from './key-commands.ts';
import { readCommands } from './read-commands.ts';
import { serverCommands } from './server-commands.ts';
import { stringCommands } from './string-commands.ts';
import { transactionCommands } from './transaction-commands.ts';

export const commandTable = (): ReadonlyMap<string, Command> => {
  const table = new Map<string, Command>();
  const all = [
    ...stringCommands,
    ...keyCommands,
    ...expiryCommands,
    ...transactionCommands,
    ...connectionCommands,
    ...readCommands,
    ...serverCommands(table),
  ];
  for (const command of all.toSorted((a, b) => (a.name < b.name ? -1 : 1))) table.set(command.name, command);
  return table;
};
