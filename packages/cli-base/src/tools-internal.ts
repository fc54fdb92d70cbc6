/** `@gaios/cli-base/tools/internal`: what the plug-in needs to ask admin ports, and to take part in replays. */
export { answersOf, askAll, askFirst } from './admin/ask.ts';
export type { AdminClient } from './admin/client.ts';
export type { Cluster } from './admin/cluster.ts';
export { locate } from './admin/locate.ts';
export { clientsOf, finishAdmin, type TimedFlags } from './admin/options.ts';
export {
  byMember,
  entryText,
  givenUpIn,
  handlerText,
  refusedIn,
  type Entry,
  type InGroup,
} from './admin/skips.ts';
export { ProgressBar } from './checkpoint/bar.ts';
export {
  checkAllKnown,
  choose,
  clientsFor,
  gapsText,
  VALUES_HIDDEN,
  type Chosen,
  type MachineFlags,
} from './machine/choose.ts';
export { commandFor, upgradeText } from './machine/report.ts';
export { BUILT_SUFFIX } from './module/paths.ts';
export type { BuiltRelease, MachineClass } from './module/types.ts';
export type { Coverage, Handlers, Upgraded } from './replay/coverage.ts';
export { earlierCommands } from './replay/earlier-commands.ts';
export type { Compared, Difference, GroupCheckOptions, Pair, ReplayPosition } from './replay/types.ts';
export type { TypedHooks, TypedMachine } from './typed-hooks.ts';
