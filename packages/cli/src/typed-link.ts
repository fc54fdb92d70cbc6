/**
 * The only file through which the command reaches packages/typed. A build without that folder empties this file
 * (test/architecture/engine-alone.long.test.ts).
 */

import { plugged } from '@gaios/cli-base/internal';
import { commandPlugin } from '@gaios/commands/internal';

plugged.plugin = commandPlugin;
plugged.url = import.meta.url;
