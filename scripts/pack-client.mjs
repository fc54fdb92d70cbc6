/**
 * Packs `@gaios/client` into one archive that installs without the rest of Gaios, and so without SQLite or a compiler.
 * `node scripts/pack-client.mjs [folder]` prints the archive's path. It is a part of what assemble.mjs makes.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { build, install, manifestOf, root } from './workspace.mjs';

const PACKAGES = ['client', 'client-base', 'codec', 'handles', 'machine', 'overload', 'proto', 'sm-base'];
const LIBRARIES = ['long', 'protobufjs', 'ws'];

const pack = async (folder, destination) => {
  const dist = join(folder, 'dist');
  // These import what may only just have been installed.
  const { assembleCode } = await import('./assemble.mjs');
  const { joinDeclarations } = await import('./join-declarations.mjs');
  await assembleCode(dist);
  const keep = (parent, names) => {
    for (const name of readdirSync(parent))
      if (!names.includes(name)) rmSync(join(parent, name), { recursive: true });
  };
  keep(dist, ['packages']);
  keep(join(dist, 'packages'), PACKAGES);
  const { name, version, description, license, type, engines, publishConfig } = manifestOf(
    join(root, 'packages/typed/client'),
  );
  const exports = JSON.parse(
    JSON.stringify(publishConfig.exports).replaceAll('./dist/', './dist/packages/client/dist/'),
  );
  const entries = Object.entries(exports).map(([subpath, { types }]) => [
    types.slice('./dist/'.length, -'.d.ts'.length),
    join(name, subpath),
  ]);
  await joinDeclarations(entries, dist);
  const dependencies = Object.fromEntries(
    LIBRARIES.map((each) => [each, manifestOf(root).dependencies[each]]),
  );
  const manifest = { name, version, description, license, type, engines, exports, dependencies };
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest, undefined, 2));
  copyFileSync(join(root, 'LICENSE'), join(folder, 'LICENSE'));
  copyFileSync(join(root, 'packages/typed/client/README.md'), join(folder, 'README.md'));
  const options = { cwd: folder, encoding: 'utf8' };
  return join(
    destination,
    execFileSync('npm', ['pack', '--silent', '--pack-destination', destination], options).trim(),
  );
};

const stdout = process.stderr;
process.exitCode = (await install({ compile: false, stdout })) || (await build({ stdout }));
if (process.exitCode === 0) {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-client-'));
  try {
    console.log(await pack(folder, resolve(process.argv[2] ?? '.')));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
