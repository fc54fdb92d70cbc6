/**
 * Compiles a program of the repository into one file, with deliberate bugs. A process starts from that file many times
 * faster than from a copy of the sources (loader.ts), whose modules it would have to resolve and compile one by one.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { applyMutation, ROOT, type Mutation } from '@gaios/verify/mutation/loader';
import { build, type Plugin } from 'esbuild';

/** The texts of the changed files, by absolute path. @throws Error if a mutation does not apply */
export const mutatedTexts = (mutations: readonly Mutation[]): Map<string, string> => {
  const texts = new Map<string, string>();
  for (const mutation of mutations) {
    const path = join(ROOT, mutation.file);
    texts.set(path, applyMutation(mutation, texts.get(path) ?? readFileSync(path, 'utf8')));
  }
  return texts;
};

/** Libraries in CommonJS load the modules of Node with `require`. */
const REQUIRE =
  "import { createRequire as requireAt } from 'node:module'; const require = requireAt(import.meta.url);";

/**
 * `entry` is relative to the repository.
 * @throws Error if a mutation does not apply, does not compile, or changes a file that the program does not use
 */
export const bundle = async (
  entry: string,
  mutations: readonly Mutation[],
  outfile: string,
): Promise<void> => {
  const unused = mutatedTexts(mutations);
  const planting: Plugin = {
    name: 'planted',
    setup: (bundler) => {
      for (const [path, contents] of unused) {
        const filter = new RegExp(`^${path.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')}$`);
        bundler.onLoad({ filter }, () => {
          unused.delete(path);
          return { contents, loader: 'ts' };
        });
      }
    },
  };
  await build({
    absWorkingDir: ROOT,
    entryPoints: [join(ROOT, entry)],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@gaios/source'],
    // Its addon is found by path.
    external: ['better-sqlite3'],
    banner: { js: REQUIRE },
    plugins: [planting],
    logLevel: 'silent',
  });
  if (unused.size > 0) throw new Error(`mutation: ${entry} does not use ${[...unused.keys()].join(', ')}`);
};
