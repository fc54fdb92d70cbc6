/** Node.js itself loads these modules, since jest's loader sees other exports in CommonJS. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';

const CLASS = 'class StateMachine {}; class A extends StateMachine {}; class B extends StateMachine {};';
const HOOK = "() => 'asked'";

/** The file, its text, and what its `authorize` returns or why it is refused. */
const FORMS = [
  ['literal.cjs', `module.exports = { A, authorize: ${HOOK}, B };`, 'A,B asked'],
  ['assigned.cjs', `exports.A = A; Object.assign(exports, { authorize: ${HOOK} });`, 'A asked'],
  ['class.cjs', `module.exports = A; A.authorize = ${HOOK};`, 'A asked'],
  [
    'transpiled.cjs',
    `exports.__esModule = true; exports.A = A; exports.default = { authorize: ${HOOK} };`,
    'A asked',
  ],
  ['default.mjs', `export { A }; export default { authorize: ${HOOK} };`, 'A asked'],
  ['marked.mjs', `export const authorize = ${HOOK}; export default { __esModule: true, A };`, 'A asked'],
  [
    'instance.mjs',
    "export { A }; export default new (class { #a = 'asked'; authorize() { return this.#a; } })();",
    'A asked',
  ],
  ['clients.mjs', `export { A }; export const clients = { authorize: ${HOOK} };`, 'A asked'],
  ['none.mjs', 'export default A;', 'A undefined'],
  ['type.cjs', 'module.exports = { A, authorize: [] };', '`authorize` must be a function'],
  ['null.cjs', 'module.exports = { A, ...{ authenticate: null } };', '`authenticate` must be a function'],
  [
    'twice.mjs',
    `export { A }; export const authorize = ${HOOK}; export default { authorize: ${HOOK} };`,
    'twice',
  ],
  ['unnamed.mjs', 'export { A }; export default function authorize() {}', 'export it by its name'],
  ['british.mjs', `export { A }; export const authorise = ${HOOK};`, 'must be named `authorize`'],
] as const;

const folder = mkdtempSync(join(tmpdir(), 'gaios-forms-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let loaded: Record<string, string>;

beforeAll(() => {
  for (const [file, text] of FORMS) writeFileSync(join(folder, file), `${CLASS} ${text}`);
  const script = `
    import { loadMachines } from '${new URL('../../dist/module/machines-module.js', import.meta.url).href}';
    const tell = ({ names, clients }) => names + ' ' + clients.authorize?.();
    const all = {};
    for (const file of process.argv.slice(1)) all[file] = await loadMachines(file).then(tell, (error) => error.message);
    console.log(JSON.stringify(all));`;
  const args = ['--input-type=module', '-e', script, ...FORMS.map(([file]) => file)];
  loaded = JSON.parse(execFileSync(process.execPath, args, { cwd: folder, encoding: 'utf8' }));
}, 60_000);

test.each(FORMS)('the hook of %s is used, or the module is refused', (file, _, expected) => {
  expect(loaded[file]).toContain(expected);
});
