/** `gaios build`: writes a release to a file (docs/typed/changing-machines.md), and on request its server (docs/server.md). */

import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isSource } from '@gaios/releases/internal';
import { printable, SMFac } from '@gaios/sm-base';
import {
  CliError,
  jsonLine,
  usageError,
  withExamples,
  withJson,
  type Register,
} from '@gaios/cli-base/calls/internal';
import { BUILT_SUFFIX, type BuiltRelease } from '@gaios/cli-base/tools/internal';
import { builtServer, SERVER_SUFFIX } from '../module/built-server.ts';
import { checkMachines } from '../module/check.ts';
import { builtRelease, releaseBeside } from '../module/release.ts';

interface Flags {
  readonly out?: string;
  readonly label?: string;
  readonly json?: true;
}

export const registerBuild: Register = (parent, io) => {
  const command = parent
    .command('build')
    .description('bundle your typed machines into a release, and report what a release cannot contain')
    .argument(
      '<module>',
      'JavaScript or TypeScript file that exports the machines, or the module of a server',
    )
    .option(
      '--out <file>',
      `where to write the release (default: beside the module, as NAME${BUILT_SUFFIX}); for a server, a file NAME${SERVER_SUFFIX}`,
    )
    .option('--label <text>', 'what `gaios status` shows beside the hash, such as a commit')
    .action(async (module: string, flags: Flags) => {
      const { out } = flags;
      const server = out?.endsWith(SERVER_SUFFIX) ? await builtServer(module, out) : undefined;
      const file = server === undefined ? (out ?? releaseBeside(module)) : releaseBeside(server.file);
      if (isSource(file))
        throw usageError(
          `--out: give a release a name that ends in ${BUILT_SUFFIX}, and a server one that ends in ${SERVER_SUFFIX}`,
        );
      const source = server === undefined ? module : server.machines;
      const release = source === undefined ? undefined : await builtRelease(source, { label: flags.label });
      if (release !== undefined) checkMachines(new SMFac(0), [], { built: release, performers: [] });
      else if (flags.label !== undefined)
        throw usageError(`--label names a release, but ${printable(module)} does not export \`machines\``);
      const warnings = [...(release?.warnings() ?? []), ...(server?.warnings ?? [])];
      for (const warning of warnings) io.err(`warning: ${warning}\n`);
      const { facts, lines } = release ? writeRelease(file, release) : { facts: {}, lines: [] };
      if (server !== undefined) {
        write(`${server.file}.map`, server.map);
        write(server.file, server.code);
        lines.push(`${server.file}: the server${release ? ', with that release' : ''}`);
      }
      io.out(
        flags.json
          ? jsonLine({ ...facts, warnings, server: server && resolve(server.file) })
          : lines.map((line) => `${printable(line)}\n`).join(''),
      );
    });
  withExamples(
    withJson(command),
    'gaios build src/machines.ts',
    'gaios build src/machines.ts --out machines.release --label "$(git rev-parse --short HEAD)"',
    'gaios build src/server.ts --out dist/server.mjs',
  );
};

/** Returns what the command prints about the release, with and without `--json`. */
const writeRelease = (
  file: string,
  { hash, label, bytes, classes }: BuiltRelease,
): { readonly facts: object; readonly lines: string[] } => {
  write(file, bytes);
  const machines = [...classes.values()].map((each) => each.name);
  const text = `${file}: release ${hash.slice(0, 12)}${label === undefined ? '' : ` (${label})`}, ${Math.ceil(bytes.length / 1000)} kB, with ${machines.join(', ')}`;
  return { facts: { file: resolve(file), hash, label, bytes: bytes.length, machines }, lines: [text] };
};

/** A node that starts meanwhile finds the old file or the new one. */
const write = (file: string, bytes: Uint8Array | string): void => {
  const partial = `${file}.${process.pid}.partial`;
  try {
    mkdirSync(dirname(file), { recursive: true });
    try {
      writeFileSync(partial, bytes);
      renameSync(partial, file);
    } finally {
      rmSync(partial, { force: true });
    }
  } catch (cause) {
    throw new CliError(printable(`${file} cannot be written: ${(cause as Error).message}`), { cause });
  }
};
