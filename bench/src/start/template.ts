/** The project of `gaios init --template sqlite`, with the installed package. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { commandOf, type Build } from '../harness/builds.ts';
import { makeFolder } from '../harness/work-dir.ts';
import { installGaios, INSTALLED_COMMAND, THIS_CHECKOUT } from './install.ts';

/** The template's dependencies, by the folder of this checkout that has them. */
const LIBRARIES = { '@hono/node-server': '.', hono: '.', 'drizzle-orm': 'bench', zod: 'bench' };

/** Another version gets its own template. The libraries come from the checkout `librariesOf`. Returns the folder. */
export const makeProject = (build: Build, parentFolder: string, librariesOf = THIS_CHECKOUT): string => {
  const project = realpathSync(makeFolder(parentFolder));
  const init = ['init', project, '--template', 'sqlite', '--gaios', 'unused'];
  execFileSync(process.execPath, [commandOf(build), ...init]);
  installGaios(build.root ?? THIS_CHECKOUT, project);
  for (const [name, folder] of Object.entries(LIBRARIES)) {
    const link = join(project, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(librariesOf, folder, 'node_modules', name), link);
  }
  return project;
};

/** Builds the project as its Dockerfile does. Returns the arguments with which the image runs `gaios`. */
export const buildAsImage = (project: string): string[] => {
  const dockerfile = readFileSync(join(project, 'Dockerfile'), 'utf8');
  const build = /^RUN \S*gaios (build .*)$/m.exec(dockerfile)?.[1];
  const command = /^CMD (.*)$/m.exec(dockerfile)?.[1];
  if (build === undefined || command === undefined)
    throw new Error('the Dockerfile lacks `gaios build` or CMD');
  execFileSync(process.execPath, [INSTALLED_COMMAND, ...build.split(' ')], { cwd: project });
  return JSON.parse(command) as string[];
};
