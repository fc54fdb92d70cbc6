/** The settings on a command line, and those in the environment. */

import { settingRows, type Complain, type Entry } from './settings.ts';
import { whyUnknown } from './unknown.ts';

/** `--name value` or `--name=value`. A boolean needs no value. A repeated list grows; otherwise the last flag counts. */
export const flagEntries = (args: readonly string[], complain: Complain): Entry[] => {
  const entries = new Map<string, Entry & { readonly written: string }>();
  for (let at = 0; at < args.length; at++) {
    const [, flag, attached] = /^(-[^=]+)(?:=(.*))?$/s.exec(args[at]!) ?? [];
    if (flag === undefined) {
      complain(`argument ${at + 1}`, "is neither a flag nor a flag's value");
      continue;
    }
    const next = args[at + 1];
    const given = attached ?? (next === undefined || next.startsWith('--') ? undefined : args[++at]);
    const row = settingRows.find((each) => each.flag === flag);
    const value = given ?? (row?.type === 'boolean' ? 'true' : undefined);
    if (row === undefined) complain(flag, whyUnknown(flag, 'flag'));
    else if (value === undefined) complain(flag, 'needs a value');
    else {
      const before = ['texts', 'secrets', 'nodes'].includes(row.type)
        ? entries.get(flag)?.written
        : undefined;
      entries.set(flag, {
        row,
        written: before === undefined ? value : `${before},${value}`,
        where: flag,
        base: '.',
      });
    }
  }
  return [...entries.values()];
};

/** They tell the `gaios` command which nodes to ask, and as who. Its other variables are settings, with the same meaning. */
const OF_THE_COMMAND = new Set([
  'GAIOS_ADMIN',
  'GAIOS_ALLOW_PLAIN_HTTP',
  'GAIOS_CLIENTS',
  'GAIOS_SERVER_CA_FILE',
  'GAIOS_TOKEN',
]);

/** What Kubernetes and Docker set for each service whose name begins with `gaios`. No setting has such a name. */
const OF_A_SERVICE = /_(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT_\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?)$/;

const isForOthers = (name: string, value: string): boolean =>
  OF_THE_COMMAND.has(name) ||
  OF_A_SERVICE.test(name) ||
  (name.endsWith('_PORT') && /^(tcp|udp|sctp):/.test(value));

/** An empty variable is not set. */
export const variableEntries = (
  env: Readonly<Record<string, string | undefined>>,
  complain: Complain,
): Entry[] =>
  Object.entries(env).flatMap(([name, value = '']) => {
    if (!name.startsWith('GAIOS_') || value.trim() === '' || isForOthers(name, value)) return [];
    const row = settingRows.find(({ variable }) => variable === name);
    if (row === undefined) complain(name, whyUnknown(name, 'variable'));
    return row === undefined ? [] : [{ row, written: value.trim(), where: name, base: '.' }];
  });
