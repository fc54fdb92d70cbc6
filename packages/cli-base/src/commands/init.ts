/** `gaios init`: writes a small project from the files in `templates/common/` and in the folders of one template. */

import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { printable } from '@gaios/sm-base';
import { Option } from 'commander';
import { version } from '@gaios/sm-base/internal';
import { jsonLine, withExamples, withJson, type Register } from '../command.ts';
import { CliError, usageError } from '../failure.ts';
import { installProject, needsCompiler } from '../init/install.ts';
import { packOwnPackage } from '../init/own-package.ts';
import type { Template } from '../init/template.ts';
import { plugged } from '../plugin.ts';

interface Flags {
  readonly template: string;
  readonly gaios?: string;
  readonly install?: true;
  readonly json?: true;
}

const folderOf = (name: string): URL => new URL(`../../templates/${name}`, import.meta.url);

const ENGINE: Template = {
  description: 'a chat on a KeyedStateMachine in several groups',
  folders: [folderOf('engine')],
  first: 'Its README.md says what each file does',
  steps: ['npm test'],
  // Without a release, a server does not take the number of groups from the classes.
  variables: ' GAIOS_GROUP_COUNT=4',
};

/**
 * The suffix of the templates' files. It keeps the tools of this repository away from the templates, and npm from
 * dropping `.gitignore`.
 */
const SUFFIX = '.template';
const ARCHIVE = `gaios-${version}.tgz`;
/** A fresh clone has these. */
const HARMLESS = new Set(['.git', '.DS_Store']);

export const registerInit: Register = (parent, io) => {
  const templates: Readonly<Record<string, Template>> = { ...plugged.plugin?.templates, engine: ENGINE };
  const names = Object.keys(templates);
  const command = parent
    .command('init')
    .description('write a small TypeScript project with a service, a client, tests and a Dockerfile')
    .argument('<folder>', 'folder for the project; it must be new or empty')
    .addOption(
      new Option(
        '--template <name>',
        names.map((name) => `${name}: ${templates[name]?.description}`).join('; '),
      )
        .choices(names)
        .default(names[0]),
    )
    .option(
      '--gaios <source>',
      'where npm gets Gaios, such as a git URL (default: a copy of this installation)',
    )
    .option('--install', 'also install the dependencies with npm')
    .action(async (folder: string, flags: Flags) => {
      checkEmpty(folder);
      const hasCopy = flags.gaios === undefined;
      const template = templates[flags.template]!;
      const { folders, variables } = template;
      const files = filledTemplates(folders, {
        variables,
        name: packageName(folder),
        gaios: flags.gaios ?? `file:${ARCHIVE}`,
        compiles: String(needsCompiler()),
        ignoresScripts: String(!needsCompiler() && (flags.gaios ?? ARCHIVE).endsWith('.tgz')),
      });
      if (hasCopy) files.set(ARCHIVE, await packOwnPackage());
      write(folder, files);
      if (flags.install) await installProject({ folder, hasCopy, say: (text) => io.err(text) });
      io.out(
        flags.json
          ? jsonLine({ folder: resolve(folder), files: [...files.keys()] })
          : nextSteps(folder, template, flags),
      );
    });
  withExamples(
    withJson(command),
    'gaios init wallet --install',
    'gaios init chat --template engine --install',
    'gaios init shop --template sqlite --install',
  );
};

const checkEmpty = (folder: string): void => {
  if (folder.trim() === '') throw usageError('name the folder of the project');
  if (!existsSync(folder)) return;
  if (statSync(folder).isDirectory() && readdirSync(folder).every((name) => HARMLESS.has(name))) return;
  throw usageError(`${printable(folder)} is not an empty folder: name a new one`);
};

/**
 * Turns the folder's name into one that npm and Docker accept. It is never `gaios`, since such a package could not
 * depend on Gaios.
 */
const packageName = (folder: string): string => {
  const base = basename(resolve(folder)).toLowerCase();
  const name = (base.match(/[a-z\d]+/g) ?? []).join('-').slice(0, 100);
  return name === '' || name === 'gaios' ? 'my-service' : name;
};

const filledTemplates = (
  folders: readonly URL[],
  values: Readonly<Record<string, string>>,
): Map<string, string | Uint8Array> => {
  // Only the manifest takes text from the user, so each value is written as in a string of JSON.
  const fill = (text: string): string =>
    text.replaceAll(/\{\{(\w+)\}\}/g, (_, key: string) => JSON.stringify(values[key]).slice(1, -1));
  return new Map(
    [folderOf('common'), ...folders]
      .map((url) => fileURLToPath(url))
      .flatMap((folder) =>
        readdirSync(folder, { recursive: true, encoding: 'utf8' })
          .filter((name) => name.endsWith(SUFFIX))
          .toSorted()
          .map((name) => [name.slice(0, -SUFFIX.length), fill(readFileSync(join(folder, name), 'utf8'))]),
      ),
  );
};

const write = (folder: string, files: ReadonlyMap<string, string | Uint8Array>): void => {
  try {
    for (const [name, contents] of files) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), contents, { flag: 'wx' });
    }
  } catch (cause) {
    throw new CliError(printable(`the project cannot be written: ${(cause as Error).message}`), { cause });
  }
};

const nextSteps = (folder: string, { first, steps }: Template, { install }: Flags): string => {
  const shown = printable(folder);
  return [
    `Your project is in ${shown}. ${first}. Next:`,
    '',
    `  cd ${/^[\w./][\w./-]*$/.test(shown) ? shown : `-- '${shown.replaceAll("'", "'\\''")}'`}`,
    ...(install ? [] : ['  npm install']),
    '  npm run dev      three nodes, which reload when you save',
    '  npm run client   in another terminal',
    ...steps.map((step) => `  ${step}`),
    '',
  ].join('\n');
};
