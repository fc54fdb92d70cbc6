/** The table of all sub-commands. Each is loaded only when it is needed, since some of them load all of Gaios. */

import type { Register } from './command.ts';

/** By name, in the order of the help. */
const commands: Readonly<Record<string, () => Promise<Register>>> = {
  init: async () => (await import('./commands/init.ts')).registerInit,
  dev: async () => (await import('./commands/dev.ts')).registerDev,
  build: async () => (await import('./commands/build.ts')).registerBuild,
  serve: async () => (await import('./commands/serve.ts')).registerServe,
  call: async () => (await import('./commands/call.ts')).registerCall,
  watch: async () => (await import('./commands/watch.ts')).registerWatch,
  map: async () => (await import('./commands/recipes/map.ts')).registerMap,
  queue: async () => (await import('./commands/recipes/queue.ts')).registerQueue,
  lock: async () => (await import('./commands/recipes/lock.ts')).registerLock,
  status: async () => (await import('./commands/status.ts')).registerStatus,
  top: async () => (await import('./commands/top.ts')).registerTop,
  ready: async () => (await import('./commands/ready.ts')).registerReady,
  machine: async () => (await import('./commands/machine/machine.ts')).registerMachine,
  sql: async () => (await import('./commands/sql.ts')).registerSql,
  import: async () => (await import('./commands/import.ts')).registerImport,
  export: async () => (await import('./commands/export.ts')).registerExport,
  member: async () => (await import('./commands/member/member.ts')).registerMember,
  group: async () => (await import('./commands/member/member.ts')).registerGroup,
  master: async () => (await import('./commands/master.ts')).registerMaster,
  autopilot: async () => (await import('./commands/member/autopilot.ts')).registerAutopilot,
  rebalance: async () => (await import('./commands/rebalance.ts')).registerRebalance,
  drain: async () => (await import('./commands/rebalance.ts')).registerDrain,
  disk: async () => (await import('./commands/disk/disk.ts')).registerDisk,
  backup: async () => (await import('./commands/backup.ts')).registerBackup,
  checkpoint: async () => (await import('./commands/checkpoint/checkpoint.ts')).registerCheckpoint,
  purge: async () => (await import('./commands/purge.ts')).registerPurge,
  log: async () => (await import('./commands/log/log.ts')).registerLog,
  fork: async () => (await import('./commands/fork.ts')).registerFork,
  repair: async () => (await import('./commands/repair.ts')).registerRepair,
};

export const commandNames: readonly string[] = Object.keys(commands);

/** Loads the command with which the line begins. Any other line gets all commands, for the help and for suggestions. */
export const loadCommands = async ([first]: readonly string[]): Promise<Register[]> => {
  const named = Object.entries(commands).find(([name]) => name === first)?.[1];
  const loaded: Register[] = [];
  // One after the other, since Jest on Node.js 20 cannot link two imports at once that share a module.
  for (const load of named === undefined ? Object.values(commands) : [named]) loaded.push(await load());
  return loaded;
};
