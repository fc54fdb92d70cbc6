/** Checks the keys under `count/`, which clients increment and renew, against a model that follows the log. */

import type { MapEntry } from '@gaios/recipes';
import { violated } from '@gaios/testkit-base/internal';
import type { Log } from './log.ts';
import type { Seen } from './seen.ts';

const COMMANDS = new Set(['incrementCount', 'setKeyExpiry', 'setWithExpiry']);

/** Each count is exact, a key has the date that it was given, and no command finds a key after its date. */
export const checkCounters = ({ map }: Log, { counters }: Seen): void => {
  const keys = new Map<string, MapEntry<number>>();
  const byVersion = new Map<number, string>();
  for (const { name, argument, events, nowMs } of map)
    for (const event of events) {
      if (event.type !== 'set') keys.delete(event.key);
      if (event.type !== 'set' || !COMMANDS.has(name)) continue;
      const { key, version } = event;
      const old = keys.get(key);
      if ((old?.expiresAt ?? Infinity) <= nowMs)
        violated('map', `${name} finds the key ${key} after its date`);
      if (old === undefined && name === 'setKeyExpiry') violated('map', `a renewal revives the key ${key}`);
      const value = argument.value ?? (old?.value ?? 0) + (argument.by ?? 0);
      const { expiresAt } = old !== undefined && keepsExpiry(name, argument) ? old : argument;
      byVersion.set(version, textOf({ key, value, expiresAt }));
      if (textOf(event) !== byVersion.get(version))
        violated('map', `${name} gives ${textOf(event)}, and not ${byVersion.get(version)}`);
      keys.set(key, event as MapEntry<number>);
    }
  for (const seen of counters)
    if (textOf(seen) !== byVersion.get(seen.version))
      violated('map', `a client has seen ${textOf(seen)}, and the log has ${byVersion.get(seen.version)}`);
};

export const keepsExpiry = (name: string, argument: { readonly keepExpiry?: boolean }): boolean =>
  name === 'incrementCount' || argument.keepExpiry === true;

const textOf = (entry: { key: string; value: unknown; expiresAt?: number | undefined }): string =>
  `${entry.key} = ${String(entry.value)} until ${entry.expiresAt}`;
