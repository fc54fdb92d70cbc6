/** The projects on typed machines that `gaios init` can write. */

import type { CommandPlugin } from '@gaios/cli-base/internal';

const templateOf = (name: string, description: string): CommandPlugin['templates'][string] => ({
  description,
  folders: ['typed', name].map((folder) => new URL(`../templates/${folder}`, import.meta.url)),
  first: 'Its machine is in src/machines.ts',
  steps: ['npm run page     a page that stays current', 'npm test'],
  variables: '',
});

export const templates: CommandPlugin['templates'] = {
  memory: templateOf('memory', 'a wallet on a typed machine'),
  sqlite: templateOf('sqlite', 'a shop on SQLite with Drizzle'),
};
