/** Runs Helm on the chart, and finds things in what it renders. */

import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { codeBlocks, root } from '../install/project.ts';

export const CHART = join(root, 'deploy/helm/gaios');

// oxlint-disable-next-line typescript/no-explicit-any -- the API server checks the shape
export type Manifest = Record<string, any>;

/** Without a `kubeconfig`, Helm knows no cluster: never that of whoever runs the tests. @throws Error with Helm's message */
export const helm = (args: readonly string[], kubeconfig = '/nonexistent/kubeconfig'): string => {
  // The caches go beside the kubeconfig. Without one, nothing is cached.
  const env = { PATH: process.env['PATH'], KUBECONFIG: kubeconfig, HOME: dirname(kubeconfig) };
  const { status, stdout, stderr } = spawnSync('helm', args, { encoding: 'utf8', env });
  if (status !== 0) throw new Error(`helm ${args.join(' ')}: ${stdout}${stderr}`);
  return stdout;
};

const manifestsOf = (text: string): Manifest[] =>
  parseAllDocuments(text, { merge: true }).map((document) => document.toJS());

export const render = (...flags: string[]): Manifest[] =>
  manifestsOf(helm(['template', 'gaios', CHART, ...flags]));

/** The documents of the example in the guide whose first line is a comment with this title. */
export const example = (title: string): Manifest[] =>
  manifestsOf(codeBlocks('docs/kubernetes.md', 'yaml').find((block) => block.startsWith(`# ${title}\n`))!);

export const find = (manifests: readonly Manifest[], kind: string, name = 'gaios'): Manifest => {
  const found = manifests.find((each) => each.kind === kind && each.metadata.name === name);
  if (found === undefined) throw new Error(`there is no ${kind} ${name}`);
  return found;
};
