/** The folder of a soak: the shop of `gaios init --template sqlite`. */

import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const SHOP = 1;
export const STORE = 2;
/** The shop and the queue are in group 0. */
export const STORE_GROUP = 1;

const TEMPLATE = fileURLToPath(
  new URL('../../../packages/typed/commands/templates/sqlite/src', import.meta.url),
);
const SUFFIX = '.template';

export const machinesIn = (folder: string): string => join(folder, 'src', 'machines.ts');
export const archiveIn = (folder: string): string => join(folder, 'backups');

export const writeProject = (folder: string): void => {
  for (const name of readdirSync(TEMPLATE, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith(SUFFIX)) continue;
    const file = join(folder, 'src', name.slice(0, -SUFFIX.length));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, readFileSync(join(TEMPLATE, name)));
  }
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  symlinkSync(fileURLToPath(new URL('../../node_modules', import.meta.url)), join(folder, 'node_modules'));
};

/** The members of the shop that the soak calls. */
export interface Shop {
  addProducts(rows: readonly object[]): Promise<unknown>;
  listProducts(options?: object): Promise<readonly { readonly stock: number }[]>;
  latestOrders(options?: object): Promise<unknown>;
  place(order: object): Promise<unknown>;
  ship(id: number): Promise<unknown>;
  correct(statements: readonly { readonly sql: string }[]): Promise<unknown>;
  live(name: 'latestOrders', options: { readonly signal: AbortSignal }): AsyncIterable<unknown>;
  watch(options: { readonly signal: AbortSignal }): AsyncIterable<unknown>;
}
