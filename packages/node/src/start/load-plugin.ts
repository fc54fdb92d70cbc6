/** Decides whether a node needs the plug-in of typed machines, and loads it if so. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeOptions, Plugin } from '@gaios/operations/internal';
import { SKIPS_FILE } from '@gaios/services/internal';
import { HAS_TYPED_CODE } from '@gaios/sm-base/internal';
import { importPlugin } from '../typed-link.ts';

/** `gaios` sets this when it is imported. A node in virtual time could not wait for an import. */
export const preloaded: { plugin?: Plugin } = {};

/**
 * Resolves with the plug-in if the options or a loaded class may need it. A data folder with skips needs it as well,
 * because the node has to pass them on.
 */
export const loadPlugin = async ({
  machines,
  performers,
  dataDir,
}: NodeOptions): Promise<Plugin | undefined> => {
  const isNeeded =
    HAS_TYPED_CODE in globalThis ||
    machines !== undefined ||
    (performers ?? []).length > 0 ||
    (dataDir !== undefined && existsSync(join(dataDir, SKIPS_FILE)));
  return isNeeded ? importPlugin() : undefined;
};
