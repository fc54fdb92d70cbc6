/** The options of `gaios checkpoint import` that restore to a point in time. */

import { InvalidArgumentError, type Command } from 'commander';
import { usageError } from '../failure.ts';
import { groupIdx, instanceId, repeated } from '../parse.ts';

export interface PointFlags {
  readonly log?: readonly string[];
  readonly module?: string;
  /** ms since 1970. */
  readonly untilTime?: number;
  /** By group. The key is undefined if the user has named no group. */
  readonly untilInstance?: ReadonlyMap<number | undefined, number>;
}

export const withPoint = (command: Command): Command =>
  command
    .option(
      '--log <folder>',
      'continue from the backup with the log in this data folder of a stopped node; may be repeated',
      repeated(String),
    )
    .option(
      '--module <file>',
      'with --log: file that exports your state machines (default: the built-in machines)',
    )
    .option(
      '--until-time <time>',
      'with --log: last agreed time to restore, such as 2026-03-01T14:30:00Z',
      time,
    )
    .option(
      '--until-instance <group=instance>',
      'with --log: last instance of a group to restore; may be repeated',
      instance,
    );

/** @throws CliError usage */
export const checkPoint = ({ log, module, untilTime, untilInstance }: PointFlags): void => {
  if (log !== undefined || (module ?? untilTime ?? untilInstance) === undefined) return;
  throw usageError('--until-time, --until-instance and --module need --log: a surviving data folder');
};

const TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?) ?(Z|UTC|[+-]\d\d:?\d\d)?$/i;

const time = (text: string): number => {
  const [, day = '', clock, zone] = TIME.exec(text.trim()) ?? [];
  const atMs = Date.parse(`${day}T${clock}${(zone ?? 'Z').replace(/^(UTC|Z)$/i, 'Z')}`);
  // `Date.parse` takes February 30 for a day in March.
  if (Number.isNaN(atMs) || !new Date(day).toISOString().startsWith(day))
    throw new InvalidArgumentError('It must be a time such as 2026-03-01T14:30:00Z.');
  if (zone === undefined)
    throw new InvalidArgumentError('It needs a time zone: add Z for UTC, or an offset such as +01:00.');
  return atMs;
};

const instance = (text: string, before: PointFlags['untilInstance']): PointFlags['untilInstance'] => {
  const [, group, last = ''] = /^(?:(.*)=)?(.*)$/s.exec(text) ?? [];
  const key = group === undefined ? undefined : groupIdx(group);
  if (before?.has(key) === true) throw new InvalidArgumentError('The same group is named twice.');
  return new Map(before).set(key, instanceId(last));
};
