/** Builds the releases that simulated nodes run. */

import { buildOwnRelease } from '@gaios/releases/internal';
// oxlint-disable-next-line import/no-unassigned-import -- it loads the plug-in, for which a node in virtual time cannot wait
import 'gaios';
import { nodeLoader } from 'gaios/internal';

export const buildRelease = (module: URL | string): Promise<Uint8Array> =>
  buildOwnRelease(module, nodeLoader());
