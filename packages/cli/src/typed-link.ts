/**
 * The only file through which the command reaches packages/typed. A build without that folder replaces this file
 * (test/architecture/engine-alone.long.test.ts).
 */

import { plugged } from '@gaios/cli-base/internal';
import { commandPlugin } from '@gaios/commands/internal';

/** Plugs typed machines into the command of this process. The process of the nodes of `gaios dev` calls it, too. */
export const plugIn = (): void => {
  plugged.plugin = commandPlugin;
  plugged.url = import.meta.url;
};
