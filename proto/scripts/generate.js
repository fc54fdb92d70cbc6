/**
 * Generates gen/ from schema/. With --check, it writes nothing, and fails if the files in gen/ are outdated. It
 * compares files instead of using git, so that it also works in an exported source tree.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
/** Each schema has a root of its own, which avoids conflicts with the other and with generated code of users. */
const ROOTS = { gaios: 'gaios', client: 'gaios_client' };
const FILES = Object.keys(ROOTS).flatMap((name) => [`${name}.js`, `${name}.d.ts`]);

// Comments are needed to generate the .d.ts.
const FLAGS =
  '--target static-module --wrap esm --null-semantics --dts ' +
  '--no-create --no-verify --no-convert --no-delimited --no-typeurl --no-service';

const generate = (directory) => {
  const manifest = createRequire(import.meta.url).resolve('protobufjs-cli/package.json');
  const pbjs = join(dirname(manifest), 'bin', 'pbjs');
  for (const [name, namespace] of Object.entries(ROOTS)) {
    const files = ['--root', namespace, '--out', join(directory, `${name}.js`), `schema/${name}.proto`];
    execFileSync(process.execPath, [pbjs, ...FLAGS.split(' '), ...files], {
      cwd: root,
      stdio: 'inherit',
    });
  }
};

const check = () => {
  const directory = mkdtempSync(join(tmpdir(), 'gaios-proto-'));
  try {
    generate(directory);
    const text = (folder, file) => readFileSync(join(folder, file), 'utf8');
    return FILES.filter((file) => text(directory, file) !== text(join(root, 'gen'), file));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

if (process.argv.includes('--check')) {
  const stale = check();
  if (stale.length > 0) {
    console.error(`proto/gen does not match proto/schema: ${stale.join(', ')}. Run: pnpm proto`);
    process.exitCode = 1;
  }
} else {
  mkdirSync(join(root, 'gen'), { recursive: true });
  generate(join(root, 'gen'));
}
