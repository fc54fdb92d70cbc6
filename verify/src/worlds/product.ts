/** Loads the build of a checkout. The player imports only types from this one, so that it can play any version. */

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Testkit from '@gaios/testkit-base';
import type * as Engine from 'gaios/engine';
import type * as Typed from '../link/typed-link.ts';

export type Product = Pick<typeof Engine, 'StateMachine'> &
  Pick<typeof Testkit, 'SeededRandom'> &
  Pick<typeof Typed, 'StrictMachine' | 'LockMachine' | 'Locks' | 'TestCluster'>;

const ENTRIES = ['gaios', '@gaios/recipes', '@gaios/testkit', '@gaios/testkit/cluster'];

export const loadProduct = async (checkout: string): Promise<Product> => {
  const require = createRequire(join(checkout, 'verify', 'package.json'));
  const modules: unknown[] = await Promise.all(
    ENTRIES.map((entry) => import(pathToFileURL(require.resolve(entry)).href)),
  );
  return Object.assign({}, ...modules) as Product;
};
