/** `@gaios/commands/internal`: plugs typed machines into the `gaios` command. Every run loads this file, so it imports little. */

import type { CommandPlugin } from '@gaios/cli-base/internal';
import { templates } from './templates.ts';

export const commandPlugin: CommandPlugin = {
  commands: [
    { name: 'build', after: 'dev', load: async () => (await import('./commands/build.ts')).registerBuild },
    { name: 'sql', after: 'watch', load: async () => (await import('./commands/sql.ts')).registerSql },
    { name: 'import', after: 'sql', load: async () => (await import('./commands/import.ts')).registerImport },
    {
      name: 'map',
      after: 'export',
      heading: 'Use the built-in machines:',
      load: async () => (await import('./commands/recipes/map.ts')).registerMap,
    },
    {
      name: 'queue',
      after: 'map',
      load: async () => (await import('./commands/recipes/queue.ts')).registerQueue,
    },
    {
      name: 'lock',
      after: 'queue',
      load: async () => (await import('./commands/recipes/lock.ts')).registerLock,
    },
  ],
  subcommands: {
    machine: async () => (await import('./commands/machine/machine.ts')).registerTypedMachine,
  },
  templates,
  connect: async (...given) => (await import('@gaios/client')).connect(...given),
  enableImports: () => import('@gaios/releases/register'),
  noteBuiltIns: () => import('@gaios/releases/built-ins/internal'),
  hooks: async () => (await import('./hooks.ts')).hooks,
};
