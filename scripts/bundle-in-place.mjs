/**
 * Replaces the modules of a built checkout with bundles like those that users get. The long tests start Gaios hundreds of
 * times, and bundles load in half the time.
 *
 * The compiler cannot update such a build, so this is only for a copy that is thrown away, as in `.ci/run`.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundle, BUNDLED, modulesOf } from './bundle.mjs';
import { publishedFolders, root } from './workspace.mjs';

/** The modules that a manifest, a script or a test names by their path. They keep that path. */
const named = execFileSync('git', ['grep', '--untracked', '-IohE', String.raw`dist/[a-z0-9/-]+\.js`], {
  cwd: root,
  encoding: 'utf8',
}).split('\n');

for (const folder of publishedFolders()) {
  if (existsSync(join(folder, BUNDLED))) continue;
  const dist = join(folder, 'dist');
  const modules = modulesOf(folder);
  // This includes what the compiler has left of deleted sources, which would get into the package.
  for (const name of readdirSync(dist, { recursive: true, encoding: 'utf8' }))
    if (/\.js(\.map)?$/.test(name)) rmSync(join(dist, name));
  const entries = named.map((path) => join(folder, path));
  await bundle(modules, dist, entries);
  writeFileSync(join(folder, BUNDLED), '');
}
