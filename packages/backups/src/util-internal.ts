/**
 * `@gaios/backups/util/internal`: the helpers that `operations` and the `gaios` command share with this package. Nothing
 * here may import the engine, so that commands such as `gaios status` start quickly.
 */
export { distinct, groupBy, grouped } from './util/lists.ts';
export { ReplayError } from './util/replay-error.ts';
export { timeText } from './util/time-text.ts';
