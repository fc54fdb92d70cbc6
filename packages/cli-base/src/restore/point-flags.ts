/** The options of `gaios checkpoint import` that restore to a point in time. */

import { InvalidArgumentError, type Command } from 'commander';
import { groupIdx, instanceId, repeated } from '../parse.ts';
import { time, TIMES } from '../time.ts';

export interface PointFlags {
  readonly log?: readonly string[];
  readonly module?: string;
  readonly acceptDifferences?: true;
  /** The last time to restore, in ms since 1970. */
  readonly untilTime?: number;
  /** The last instance to restore, by group. The key is undefined if the user has named no group. */
  readonly untilInstance?: ReadonlyMap<number | undefined, number>;
}

export const MODULE = 'file that exports the machines that are in no release, such as a StateMachine';

export const ACCEPT_DIFFERENCES = "only warn if the replay does not lead to the cluster's state";

export const withPoint = (command: Command): Command =>
  command
    .option('--until-time <time>', `last time to restore, ${TIMES}`, time)
    .option(
      '--until-instance <group=instance>',
      'last instance of a group to restore; may be repeated',
      instance,
    )
    .option('--module <file>', MODULE)
    .option('--accept-differences', ACCEPT_DIFFERENCES)
    .option(
      '--log <folder>',
      'continue from the backup with the log in this data folder of a stopped node; may be repeated',
      repeated(String),
    );

const instance = (text: string, before: PointFlags['untilInstance']): PointFlags['untilInstance'] => {
  const [, group, last = ''] = /^(?:(.*)=)?(.*)$/s.exec(text) ?? [];
  const key = group === undefined ? undefined : groupIdx(group);
  if (before?.has(key) === true) throw new InvalidArgumentError('The same group is named twice.');
  return new Map(before).set(key, instanceId(last));
};
