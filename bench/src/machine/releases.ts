/** The row of `bench machine` about the memory that a node needs after many releases. */

import { createHash } from 'node:crypto';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Child } from '../harness/child.ts';
import type { Plan } from '../harness/plan.ts';
import { makeFolder, removeFolder } from '../harness/work-dir.ts';
import type { Start, Started } from './start-child.ts';

export const RELEASE_MEMORY = 'machine/release/memory';

/** This limit only detects hangs. */
const ASK_MS = 300_000;
/** With these, a release is about as large as one that has zod. */
const FUNCTIONS = 6_000;

const sourceOf = (edition: number): string => {
  const functions = Array.from({ length: FUNCTIONS }, (_, at) => {
    const name = createHash('sha256').update(`${at}`).digest('hex').slice(0, 16);
    return `(value) => typeof value === 'string' && value.startsWith('${name}') ? value.slice(${at}) : undefined`;
  });
  return `import { StrictMachine } from 'gaios';
    const library = [${functions.join(',\n')}];
    export class Tally extends StrictMachine {
      static smId = 1;
      state = { count: 0 };
      add = this.command(() => library[this.state.count++ % library.length]('') ?? this.state.count);
      edition = this.view(() => ${edition});
    }`;
};

const inChild = async <T>(act: (start: (asked: Start) => Promise<Started>) => Promise<T>): Promise<T> => {
  const child = new Child(new URL('start-child.js', import.meta.url), 'node', ['--expose-gc']);
  try {
    return await act((asked) => child.ask('start', asked, ASK_MS));
  } finally {
    await child.stop();
  }
};

type Edit = (edition: number) => Start;

const inProject = async <T>(plan: Plan, act: (edit: Edit) => Promise<T>): Promise<T> => {
  const folder = makeFolder(plan.folder);
  symlinkSync(fileURLToPath(new URL('../../node_modules', import.meta.url)), join(folder, 'node_modules'));
  try {
    return await act((edition) => {
      const module = join(folder, 'machines.mjs');
      writeFileSync(module, sourceOf(edition));
      return { dataDir: join(folder, 'data'), module, edition };
    });
  } finally {
    await removeFolder(folder);
  }
};

/** Each figure is that of a new process, which has executed all the switches so far. */
export const releaseMemory = (plan: Plan): Promise<Record<string, number>> =>
  inProject(plan, async (edit) => {
    let edition = 0;
    const bytesAfter = async (count: number): Promise<number> => {
      await inChild(async (start) => {
        while (edition < count) await start(edit(++edition));
      });
      return (await inChild((start) => start(edit(edition)))).bytes;
    };
    const few = await bytesAfter(plan.quick ? 2 : 10);
    return { [RELEASE_MEMORY]: (await bytesAfter(plan.quick ? 4 : 100)) / few };
  });
