/** The flags, variables and keys of the config file that `readOptions` reads. They follow from the rows of the options. */

import { optionRows, type Rows, type SettingType } from '@gaios/engine/internal';
import { s3Rows } from '@gaios/backups/internal';
import { nodeRows } from '../api/node-options.ts';
import { Unreadable } from './unreadable.ts';

export interface SettingRow {
  /** `tls.caFile` */
  readonly key: string;
  /** `--tls-ca-file` */
  readonly flag: string;
  /** `GAIOS_TLS_CA_FILE` */
  readonly variable: string;
  readonly type: SettingType;
  /** The text in `--help`. */
  readonly about: string;
}

const row = (key: string, type: SettingType, about: string): SettingRow => {
  const words = key.split(/\.|(?=[A-Z])/);
  const flag = `--${words.join('-').toLowerCase()}`;
  return { key, flag, variable: `GAIOS_${words.join('_').toUpperCase()}`, type, about };
};

/** Only a flag or a variable can name the file. */
export const CONFIG = row('config', 'path', 'YAML or JSON file with more options');

const isSecret = (type: SettingType): boolean => ['secrets', 'token', 'tokens'].includes(type);

const settingsOf = (rows: Rows, prefix = ''): SettingRow[] =>
  Object.entries(rows).flatMap(([name, { flag, otherFlags = {}, fields = {} }]) => [
    ...(flag === undefined ? [] : [row(prefix + name + (isSecret(flag[0]) ? 'File' : ''), ...flag)]),
    ...Object.entries(otherFlags).map(([key, other]) => row(prefix + key, ...other)),
    ...settingsOf(fields, `${prefix}${name}.`),
  ]);

/** `--help` lists the keys with these prefixes first. The others follow in the order of their tables. */
const FIRST = 'node data listen cluster zone secret tls admin clients backups purges s3 log tracing group';

const all = [...settingsOf(nodeRows), ...settingsOf(s3Rows, 's3.')];

export const settingRows: readonly SettingRow[] = [
  CONFIG,
  ...new Set([
    ...FIRST.split(' ').flatMap((start) => all.filter(({ key }) => key.startsWith(start))),
    ...all,
  ]),
  // With a second key for `timeoutMs`, a file could win over a flag.
  ...Object.entries(optionRows)
    .filter(([name]) => name !== 'timeoutMs')
    .map(([name, { unit, reason }]) => row(`tuning.${name}`, unit, reason)),
];

/** The option that a setting fills. For a secret, the setting names the file, and the option takes its contents. */
export const optionOf = ({ key, type }: SettingRow): string =>
  isSecret(type) ? key.replace(/File$/, '') : key;

/** A value as it was written. Its type is not guessed from its looks: the row decides. */
export type Written = string | readonly Written[] | { readonly [key: string]: Written };

/** One setting from one source. */
export interface Entry {
  readonly row: SettingRow;
  readonly written: Written;
  /** For messages: the flag, the variable, or the file with line and key. */
  readonly where: string;
  /** The folder to which paths are relative. */
  readonly base: string;
}

/** Notes what is wrong. It takes no value, since a misplaced one may be a secret. */
export type Complain = (where: string, problem: string) => void;

/** Returns undefined, after a complaint, if `read` throws Unreadable. */
export const attempt = <T>(complain: Complain, where: string, read: () => T): T | undefined => {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    complain(where, error.message);
    return undefined;
  }
};
