/** Shows the settings of a node as the flags of a command. `readOptions` reads and checks their values. */

import { Option, type Command } from 'commander';
import { readOptions, type NodeOptions, type OptionSources } from 'gaios/engine';
import { settingRows, type SettingRow } from '@gaios/operations/internal';
import { GaiosError } from '@gaios/sm-base';
import { usageError } from '../failure.ts';

const PLACEHOLDERS: Partial<Record<SettingRow['type'], string>> = {
  boolean: '[true|false]',
  ms: '<time>',
  secrets: '<files>',
  token: '<file>',
  texts: '<list>',
  nodes: '<list>',
};

/** Returns the list in which the command gathers these flags, in the order in which they are given. */
export const withSettings = (
  command: Command,
  isWanted: (row: SettingRow) => boolean = () => true,
): string[] => {
  const args: string[] = [];
  for (const { key, flag, type, about } of settingRows.filter(isWanted)) {
    const option = new Option(`${flag} ${PLACEHOLDERS[type] ?? `<${type}>`}`, about);
    command.addOption(option.hideHelp(key.startsWith('tuning.')));
    command.on(`option:${option.name()}`, (value: string | null) => args.push(`${flag}=${value ?? true}`));
  }
  return args;
};

/** @throws CliError usage */
export const optionsOf = (sources: OptionSources): NodeOptions => {
  try {
    return readOptions(sources);
  } catch (error) {
    throw asUsage(error);
  }
};

/** A restart does not help against wrong options, so they have the exit code of a wrong command line. */
export const asUsage = (error: unknown): unknown =>
  error instanceof GaiosError && error.code === 'INVALID_OPTIONS' ? usageError(error.message, error) : error;
