/** `@gaios/cli-base/calls/internal`: what a command of the plug-in needs to declare itself, and to call a client port. It loads no engine. */
export type { Answer } from './calls/all-groups.ts';
export { argumentOf } from './calls/argument.ts';
export { withClient } from './calls/connection.ts';
export { findMachine, listedMachine } from './calls/machines.ts';
export {
  portsOf,
  usage,
  withCallOptions,
  withWatchOptions,
  type CallFlags,
  type WatchFlags,
} from './calls/options.ts';
export { jsonLine, withExamples, withJson, type Register } from './command.ts';
export { CliError, exitCodes, ProgramFailure, unreadable, usageError } from './failure.ts';
export type { CliIo } from './io.ts';
export { groupIdx, integer, longSeconds, nodeId, seconds, timeoutOption } from './parse.ts';
export { counted, groupsText, table, timeText } from './table.ts';
