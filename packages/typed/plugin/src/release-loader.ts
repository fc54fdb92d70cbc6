/** The loader of a process that executes releases: a node, a reader, or a command that replays a log. */

import type { LoadRelease } from '@gaios/machine/internal';
import { releaseLoader } from '@gaios/releases/internal';
import { releaseModules } from './release-modules.ts';

export const nodeLoader = (): LoadRelease => releaseLoader(releaseModules());
