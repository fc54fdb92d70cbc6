/**
 * Assembles the package that the root manifest describes: all published packages of the workspace as one, `gaios`. Each
 * is copied and bundled by itself, so each class exists once, and their imports of each other become relative. Needs a build.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { bundle } from './bundle.mjs';
import { manifestOf, publishedExports, publishedFolders } from './workspace.mjs';

/** `gaios/sqlite` is `@gaios/sm-sqlite`. A package's own subpaths come along, as in `gaios/testkit/cluster`. */
const subpaths = {
  client: '@gaios/client',
  drizzle: '@gaios/sm-sqlite/drizzle',
  engine: 'gaios/engine',
  react: '@gaios/client/react',
  recipes: '@gaios/recipes',
  register: '@gaios/releases/register',
  sqlite: '@gaios/sm-sqlite',
  testkit: '@gaios/testkit',
};

/** Each subpath of the assembled package, with the entry of the workspace that it stands for. */
export const subpathEntries = () => {
  const entries = publishedFolders()
    .map(manifestOf)
    .flatMap((manifest) => Object.keys(publishedExports(manifest)).map((key) => join(manifest.name, key)));
  return Object.entries(subpaths).flatMap(([subpath, name]) => {
    if (!entries.includes(name)) throw new Error(`gaios/${subpath}: no published package exports ${name}`);
    return entries
      .filter((entry) => `${entry}/`.startsWith(`${name}/`) && entry !== `${name}/internal`)
      .filter((entry) => entry === name || !Object.values(subpaths).includes(entry))
      .map((entry) => [entry.replace(name, subpath), entry]);
  });
};

/** A module's name in an import, an export, a dynamic import or `import.meta.resolve`. */
const SPECIFIER = /(\bfrom |\bimport |\bimport\(|\bimport\.meta\.resolve\()(['"])([^'"\n]+)\2/g;

export const assemble = async (destination) => {
  const packages = publishedFolders().map((folder) => ({
    folder,
    manifest: manifestOf(folder),
    copy: join(destination, 'packages', basename(folder)),
  }));
  const entries = new Map(packages.flatMap((each) => targetsOf(each, 'exports')));
  rmSync(destination, { recursive: true, force: true });
  for (const each of packages) copy(each, new Map([...entries, ...targetsOf(each, 'imports')]), destination);
  await Promise.all(packages.map((each) => bundle(each.copy, [...entries.values()])));

  const writeEntry = (name, target) => {
    const file = join(destination, name);
    const text = `export * from '${specifierOf(target, file, destination)}';\n`;
    for (const extension of ['.js', '.d.ts']) write(file + extension, text);
  };
  writeEntry('index', entries.get('gaios'));
  for (const [subpath, entry] of subpathEntries()) writeEntry(join('subpaths', subpath), entries.get(entry));

  const cli = packages.find(({ manifest }) => manifest.bin?.gaios !== undefined);
  const bin = join(destination, 'bin.js');
  const main = specifierOf(join(cli.copy, cli.manifest.bin.gaios), bin, destination);
  const lines = [
    '#!/usr/bin/env node',
    '// The version needs none of Gaios loaded.',
    `if (['--version', '-V'].includes(process.argv[2])) console.log('${cli.manifest.version}');`,
    `else await import('${main}');`,
  ];
  write(bin, `${lines.join('\n')}\n`, { mode: 0o755 });
};

/** The `exports` or `imports` of a manifest, as pairs of a specifier and the file that it means in the copy. */
const targetsOf = ({ manifest, copy }, field) =>
  Object.entries(field === 'exports' ? publishedExports(manifest) : (manifest.imports ?? {})).map(
    ([key, target]) => [
      field === 'exports' ? join(manifest.name, key) : key,
      join(copy, target.default ?? target),
    ],
  );

/** Always names the package. In a user's bundle, a short `./worker.js` could find a file of the user. */
const specifierOf = (target, importer, destination) =>
  `${relative(dirname(importer), destination) || '.'}/${relative(destination, target)}`;

const copy = ({ folder, manifest, copy: to }, targets, destination) => {
  for (const file of filesOf(folder, manifest.files)) {
    const importer = join(to, file);
    const relink = (whole, keyword, quote, specifier) =>
      targets.has(specifier)
        ? keyword + quote + specifierOf(targets.get(specifier), importer, destination) + quote
        : whole;
    const bytes = readFileSync(join(folder, file));
    write(importer, /\.(m?js|d\.ts)$/.test(file) ? bytes.toString().replace(SPECIFIER, relink) : bytes);
  }
};

/** What the `files` of a manifest select: folders, less the patterns that begin with `!`. */
const filesOf = (folder, patterns) => {
  const excluded = patterns.filter((each) => each.startsWith('!')).map((each) => toRegExp(each.slice(1)));
  return patterns
    .filter((each) => !each.startsWith('!'))
    .flatMap((each) => readdirSync(join(folder, each), { recursive: true }).map((file) => join(each, file)))
    .filter((file) => statSync(join(folder, file)).isFile() && !excluded.some((each) => each.test(file)));
};

const toRegExp = (pattern) => {
  const parts = { '**/': '(.*/)?', '*': '[^/]*', '.': '\\.' };
  return new RegExp(`^${pattern.replace(/\*\*\/|\*|\./g, (part) => parts[part])}(/|$)`);
};

const write = (file, contents, options) => {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, contents, options);
};
