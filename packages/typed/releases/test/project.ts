/** A user's project in a temporary folder, and a loader as a node has it. */

import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll } from '@jest/globals';
import type { Release } from '@gaios/machine/internal';
import { releaseModules } from '../../plugin/src/release-modules.ts';
import { buildRelease, describeRelease, releaseLoader } from '../src/internal.ts';

export type Files = Readonly<Record<string, string>>;

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'gaios-releases-')));
afterAll(() => rmSync(scratch, { recursive: true }));

/** Returns its folder. */
export const project = (files: Files, libraries: readonly string[] = []): string => {
  const folder = mkdtempSync(join(scratch, 'project-'));
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  mkdirSync(join(folder, 'node_modules'), { recursive: true });
  for (const name of libraries) {
    const owner = name === 'drizzle-orm' ? 'sm-sqlite' : 'releases';
    const installed = new URL(`../../${owner}/node_modules/${name}`, import.meta.url);
    symlinkSync(fileURLToPath(installed), join(folder, 'node_modules', name));
  }
  return folder;
};

/** A module whose first line is `head`, and whose machine has the static method `probe`. */
export const machine = (head = '', probe = '0'): string => `${head}
import { StrictMachine } from 'gaios';
export class Counter extends StrictMachine {
  static smId = 1;
  static probe() {
    return ${probe};
  }
  state = { count: 0 };
}
`;

export const build = (files: Files, libraries?: readonly string[]): Promise<Uint8Array> =>
  buildRelease(join(project(files, libraries), 'machines.ts'));

export const load = (bytes: Uint8Array): Release =>
  releaseLoader(releaseModules())(bytes, describeRelease(bytes).hash);

export const probe = ({ classes }: Release): unknown =>
  (classes.get(1) as unknown as { probe(): unknown }).probe();
