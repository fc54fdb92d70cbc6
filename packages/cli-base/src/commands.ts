/** The table of all sub-commands. Each is loaded only when it is needed, since some of them load all of Gaios. */

import type { Register } from './command.ts';
import { plugged } from './plugin.ts';

/** By heading and name, in the order of the help. */
const headings: Readonly<Record<string, Readonly<Record<string, () => Promise<Register>>>>> = {
  'Develop and run:': {
    init: async () => (await import('./commands/init.ts')).registerInit,
    dev: async () => (await import('./commands/dev.ts')).registerDev,
    serve: async () => (await import('./commands/serve.ts')).registerServe,
  },
  'Watch a cluster:': {
    status: async () => (await import('./commands/status.ts')).registerStatus,
    ready: async () => (await import('./commands/ready.ts')).registerReady,
    top: async () => (await import('./commands/top.ts')).registerTop,
    machine: async () => (await import('./commands/machine.ts')).registerMachine,
    log: async () => (await import('./commands/log/log.ts')).registerLog,
  },
  'Change a cluster:': {
    member: async () => (await import('./commands/member/member.ts')).registerMember,
    master: async () => (await import('./commands/master.ts')).registerMaster,
    group: async () => (await import('./commands/member/member.ts')).registerGroup,
    slots: async () => (await import('./commands/slots.ts')).registerSlots,
    autopilot: async () => (await import('./commands/member/autopilot.ts')).registerAutopilot,
    rebalance: async () => (await import('./commands/rebalance.ts')).registerRebalance,
    drain: async () => (await import('./commands/rebalance.ts')).registerDrain,
  },
  'Back up and repair:': {
    backup: async () => (await import('./commands/backup.ts')).registerBackup,
    checkpoint: async () => (await import('./commands/checkpoint/checkpoint.ts')).registerCheckpoint,
    purge: async () => (await import('./commands/purge.ts')).registerPurge,
    disk: async () => (await import('./commands/disk/disk.ts')).registerDisk,
    fork: async () => (await import('./commands/fork.ts')).registerFork,
    repair: async () => (await import('./commands/repair.ts')).registerRepair,
  },
  'Call and query typed machines:': {
    call: async () => (await import('./commands/call.ts')).registerCall,
    watch: async () => (await import('./commands/watch.ts')).registerWatch,
    export: async () => (await import('./commands/export.ts')).registerExport,
  },
};

interface Row {
  readonly heading: string;
  readonly name: string;
  readonly load: () => Promise<Register>;
}

/** Returns the rows of the table above, with those of the plug-in in their places. */
const allRows = (): Row[] => {
  const rows = Object.entries(headings).flatMap(([heading, commands]) =>
    Object.entries(commands).map(([name, load]) => ({ heading, name, load })),
  );
  for (const { name, after, heading, load } of plugged.plugin?.commands ?? []) {
    const at = rows.findIndex((row) => row.name === after);
    rows.splice(at + 1, 0, { heading: heading ?? rows[at]!.heading, name, load });
  }
  return rows;
};

export const commandNames = (): string[] => allRows().map(({ name }) => name);

/** Loads the command with which the line begins. Any other line gets all commands, for the help and for suggestions. */
export const loadCommands = async ([first]: readonly string[]): Promise<Register[]> => {
  const rows = allRows();
  const named = rows.filter(({ name }) => name === first);
  const loaded: Register[] = [];
  // One after the other, since Jest on Node.js 20 cannot link two imports at once that share a module.
  for (const { heading, name, load } of named.length === 0 ? rows : named) {
    const register = await load();
    const extend = await plugged.plugin?.subcommands[name]?.();
    loaded.push((program, io) => {
      register(program.commandsGroup(heading), io);
      extend?.(
        program.commands.find((each) => each.name() === name)!,
        io,
      );
    });
  }
  return loaded;
};
