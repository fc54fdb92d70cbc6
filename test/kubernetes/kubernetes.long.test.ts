/**
 * The Deployment of docs/kubernetes.md and the chart under the real API server and controllers (scenarios.mjs). All of it
 * runs in a network namespace without a route out. Only the installation of Express needs the npm registry.
 */

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect } from '@jest/globals';
import { codeBlocks, Project, root } from '../install/project.ts';
import { needs } from '../support/needs.ts';

const LIMIT_MS = 900_000;
/** All processes end with the first one of their pid namespace. */
const UNSHARE = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
const APP = codeBlocks('examples/web/README.md', 'js')[0];
const SERVER = `import { MapMachine } from 'gaios/recipes';
export const stateMachines = () => [new MapMachine()];`;
const IMAGES = {
  good: [APP, SERVER],
  bad: [APP.replace(', new MapMachine()', ''), "throw new Error('DATABASE_URL is not set');"],
};

const scratch = new Project(mkdtempSync(join(tmpdir(), 'gaios-kubernetes-')));
afterAll(() => rmSync(scratch.folder, { recursive: true, force: true }));
let installed;

const prepare = async (scenario) => {
  await (installed ??= scratch.run(`echo {} > package.json; npm install --no-audit express@5
    mkdir -p node_modules/gaios node_modules/.bin; cd node_modules/gaios; cp ${root}package.json .
    node -e "import('${root}scripts/assemble.mjs').then(({ assemble }) => assemble('$PWD/dist'))"
    ln -s /checkout/node_modules .; ln -s ../gaios/dist/bin.js ../.bin/gaios`));
  const project = scratch.within(scenario);
  await project.run(`ln -s ${root}deploy .; mkdir -m 777 cache; mkdir -p good/node_modules bad/node_modules`);
  project.write(
    'app.yaml',
    codeBlocks('docs/kubernetes.md', 'yaml').find((block) => block.startsWith('# app.yaml')),
  );
  for (const [name, [app, server]] of Object.entries(IMAGES)) {
    project.write(`${name}/app.mjs`, app);
    project.within(`${name}/dist`).write('server.mjs', server);
  }
  return project.folder;
};

for (const scenario of ['deployment', 'chart'])
  needs(
    'root',
    'namespaces',
    'ip',
    'openssl',
    'dnsmasq',
    'etcd',
    'kube-apiserver',
    'kubectl',
    'helm',
  )(
    `the ${scenario} loses nothing`,
    async () => {
      const cwd = await prepare(scenario);
      const env = { PATH: process.env['PATH'], HOME: cwd, KUBECONFIG: join(cwd, 'kubeconfig') };
      const program = [process.execPath, join(root, 'test/kubernetes/scenarios.mjs'), scenario];
      const options = { cwd, env, timeout: LIMIT_MS, killSignal: 'SIGKILL', maxBuffer: 2 ** 26 } as const;
      const { stdout } = await promisify(execFile)('unshare', [...UNSHARE, ...program], options).catch(
        (error) => {
          throw new Error(`${error.stdout.slice(-20_000)}\n${error.message}`);
        },
      );
      expect(stdout.match(/(?<=passed: ).*/g)).toEqual([
        'a rollout',
        'a bad image',
        'two deleted pods',
        'the rescue',
      ]);
    },
    LIMIT_MS + 120_000,
  );
