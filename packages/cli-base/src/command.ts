/**
 * What all sub-commands share. Each is a file below `commands/` that adds itself to the program; `commands.ts` lists them.
 */

import type { Command } from 'commander';
import type { CliIo } from './io.ts';

/** Adds a command, or a family of commands, to its parent. The action may reject with a CliError or GaiosError. */
export type Register = (parent: Command, io: CliIo) => void;

/** Adds examples below the help of a command. */
export const withExamples = (command: Command, ...examples: readonly string[]): Command =>
  command.addHelpText('after', `\nExamples:\n${examples.map((line) => `  $ ${line}`).join('\n')}\n`);

/** Adds `--json`, which every command has: one line of JSON on stdout, also for errors. */
export const withJson = (command: Command): Command =>
  command.option('--json', 'print one line of JSON instead of tables');

export const jsonLine = (value: unknown): string => `${JSON.stringify(value)}\n`;
