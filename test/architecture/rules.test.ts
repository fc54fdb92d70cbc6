/** Every rule must find its violations, and accept similar code without one. A rule that cannot fail checks nothing. */

import { describe, expect, test } from '@jest/globals';
import { rules } from './rules.ts';
import { parseSource } from './source-file.ts';

type Sources = Readonly<Record<string, string>>;

const violations = (rule: string, sources: Sources): string[] => {
  const files = Object.entries(sources).map(([path, text]) => parseSource(path, text));
  const dependencies = new Map([['packages/transport-ws', ['ws', '@gaios/sm-base']]]);
  return rules[rule]?.({ files, dependencies }) ?? [];
};

const core = (text: string): Sources => ({ 'packages/core/src/x.ts': text });
const base = (text: string): Sources => ({ 'packages/sm-base/src/x.ts': text });
const runtime = (text: string): Sources => ({ 'packages/engine/src/x.ts': text });
const checkpoint = (text: string): Sources => ({ 'packages/checkpoint/src/x.ts': text });
const transport = (text: string): Sources => ({ 'packages/transport-ws/src/x.ts': text });

const PLACE = 'every package belongs to a layer';
const DOWNWARDS = 'imports point downwards';
const TYPES = 'core imports types only';
const MEMBERSHIP = 'config-sm takes only types from core';
const LIBRARIES = 'libraries are declared, and the pure layers have none';
const INSIDE = 'relative imports stay inside their package';
const FOLDERS = 'folders import only the folders that they may';
const HTTP = 'the engine knows nothing of HTTP';
const SERVED = 'the services see a group only as ServedGroup';
const OPERATED = 'operations see a group only as OperatedGroup';
const COMMANDS = 'the CLI declares its commands in commands/';
const CROWDED = 'no folder is crowded';
const CIRCLES = 'there are no import cycles';
const FORMS = 'named exports only, no enums, no namespaces';
const LISTED = 'exports are listed by name';
const PURE = 'the pure layers use no clock, randomness, process or promise';
const PROMISES = 'core does not mention promises';
const PORTS = 'the runtime uses time and randomness only through its ports';
const FILES = 'checkpoints use files, time and randomness only through ports';

const GATE = 'data is deleted only through the gate';
const MEMBERS = 'purges, backups and removals get members from one call';
const SHORT = 'a call that may do less than it was asked is checked';

const FOLDER_CYCLES = 'folders form no cycle';
const PACKAGE_CYCLES = 'packages form no cycle';
const UNTYPED = 'only gaios and its tools import from packages/typed';
const UNTYPED_TESTS = 'the testkit and verify reach no typed machines, not even through gaios';
const CODES = 'an error code is raised only in its layer, or above';

/** Pairs of a file of the engine and a file that it imports. */
const importing = (...pairs: (readonly [string, string])[]): Sources =>
  Object.fromEntries(
    pairs.map(([from, to]) => [`packages/engine/src/${from}`, `import type { X } from '${to}';`]),
  );
const codeIn = (name: string): Sources => ({
  [`packages/${name}/src/error-codes.ts`]: `export const errorCodes = { LATE: 'it is late' } as const;`,
});
const RAISES_LATE = runtime(`import { GaiosError } from '@gaios/sm-base'; throw new GaiosError('LATE');`);

const TYPED_VALUE = `import { x } from '@gaios/machine';`;
const TYPED_TYPE = `import type { X } from '@gaios/machine/caller';`;

const broken: readonly (readonly [string, Sources])[] = [
  [UNTYPED, { 'proto/src/x.ts': TYPED_TYPE }],
  [UNTYPED, { 'packages/services/src/x.ts': TYPED_TYPE }],
  [UNTYPED, { 'packages/node/src/node.ts': TYPED_TYPE }],
  [UNTYPED, { 'packages/cli-base/src/x.ts': TYPED_TYPE }],
  [UNTYPED, { 'packages/cli/src/main.ts': TYPED_VALUE }],
  [UNTYPED, { 'packages/node/src/assembly.ts': TYPED_TYPE }],
  [UNTYPED, { 'examples/kv/src/x.ts': TYPED_VALUE }],
  [UNTYPED, { 'packages/testkit/src/x.ts': TYPED_TYPE }],
  [UNTYPED_TESTS, { 'packages/testkit/src/x.ts': `import type { Node } from 'gaios';` }],
  [UNTYPED_TESTS, { 'verify/src/x.ts': `import { x } from 'gaios/internal';` }],
  [UNTYPED_TESTS, { 'verify/src/link/x.ts': TYPED_TYPE }],
  [UNTYPED_TESTS, { 'verify/src/x.ts': `import { x } from '@gaios/typed-verify/probes';` }],
  [
    UNTYPED,
    {
      'packages/client-base/src/x.ts': `import { x } from '@gaios/codec';`,
      'packages/codec/src/x.ts': TYPED_VALUE,
    },
  ],
  [FOLDER_CYCLES, importing(['a/x.ts', '../b/x.ts'], ['b/y.ts', '../a/y.ts'])],
  [
    FOLDER_CYCLES,
    importing(['a/deep/x.ts', '../../b/x.ts'], ['b/y.ts', '../c/x.ts'], ['c/y.ts', '../a/y.ts']),
  ],
  [FOLDER_CYCLES, importing(['a/b/x.ts', '../c/x.ts'], ['a/c/y.ts', '../b/y.ts'])],
  [PACKAGE_CYCLES, { ...base(`import type { X } from '@gaios/engine/internal';`), ...RAISES_LATE }],
  [CODES, { ...codeIn('backups'), ...RAISES_LATE }],
  [CODES, RAISES_LATE],
  [SHORT, runtime(`if (isLong) encoder.encodeInto(text, bytes);`)],
  [SHORT, runtime(`tried(() => fs.writeSync(fd, text));`)],
  [SHORT, runtime(`void readSync(fd, header);`)],
  [SHORT, runtime(`const { buffer } = await file.read(bytes, 0, 100, 0);`)],
  [SHORT, runtime(`await file.write(bytes, 0, 100, 0);`)],
  [SHORT, runtime(`class X { #input; a() { this.#input.write(text, 4); } }`)],
  [SHORT, runtime(`salt.copy(bytes, at);`)],
  [MEMBERS, { 'packages/operations/src/purge/x.ts': `f(groups.at(0).view.configuration);` }],
  [MEMBERS, { 'packages/backups/src/backups/x.ts': `f(runtime.liveness.nodeIds);` }],
  [MEMBERS, { 'packages/engine/src/directory/all-groups.ts': `api.showMembership(0);` }],
  [GATE, runtime(`class X { a() { mayDelete(); } #b() { this.#group.replica.truncate(1); } }`)],
  [GATE, checkpoint(`const x = () => store.files.remove(path);`)],
  [GATE, { 'packages/typed/sm-sqlite/src/x.ts': 'rmSync(path);' }],
  [OPERATED, { 'packages/operations/src/x.ts': 'let group: Group;' }],
  [OPERATED, { 'packages/backups/src/x.ts': 'let group: Group;' }],
  [COMMANDS, { 'packages/cli-base/src/log/x.ts': "parent.command('log').description('');" }],
  [PLACE, { 'packages/novel/src/x.ts': '' }],
  [DOWNWARDS, base(`import type { Ballot } from '@gaios/core';`)],
  [DOWNWARDS, core(`import { Node } from 'gaios';`)],
  [DOWNWARDS, transport(`import { encodePayload } from '@gaios/proto';`)],
  [DOWNWARDS, runtime(`export { x } from '@gaios/testkit';`)],
  [DOWNWARDS, runtime(`const x = await import('@gaios/testkit');`)],
  [DOWNWARDS, runtime(`type X = import('@gaios/testkit').X;`)],
  [DOWNWARDS, { 'examples/kv/src/x.ts': `import { Replica } from '@gaios/core';` }],
  [DOWNWARDS, { 'packages/testkit/src/x.ts': `import { x } from '@gaios/storage-sqlite';` }],
  [TYPES, core(`import { GaiosError } from '@gaios/sm-base';`)],
  [TYPES, core(`export * from '@gaios/sm-base';`)],
  [MEMBERSHIP, { 'packages/config-sm/src/x.ts': `import { quorumSystem } from '@gaios/core';` }],
  [LIBRARIES, transport(`import pino from 'pino';`)],
  [LIBRARIES, core(`import type { Buffer } from 'buffer-like';`)],
  [FOLDERS, { 'packages/core/src/acceptor/x.ts': `import type { X } from '../proposer/x.ts';` }],
  [FOLDERS, { 'packages/core/src/acceptor/x.ts': `import { x } from '../replica.ts';` }],
  [FOLDERS, { 'packages/core/src/novel/x.ts': '' }],
  [FOLDERS, { 'packages/master/src/novel/x.ts': '' }],
  [DOWNWARDS, runtime(`import type { X } from '@gaios/machine';`)],
  [DOWNWARDS, runtime(`import type { X } from '@gaios/services/internal';`)],
  [DOWNWARDS, { 'packages/services/src/x.ts': `import { x } from '@gaios/operations/internal';` }],
  [DOWNWARDS, { 'packages/backups/src/x.ts': `import { x } from '@gaios/operations/internal';` }],
  [DOWNWARDS, { 'packages/operations/src/x.ts': `import type { Node } from 'gaios';` }],
  [HTTP, runtime(`import type { Server } from 'node:http';`)],
  [HTTP, runtime(`fetch(url);`)],
  [SERVED, { 'packages/services/src/x.ts': `(group as Group).audit;` }],
  [SERVED, { 'packages/services/src/x.ts': `let runtime: Runtime<MachineServices>;` }],
  [CROWDED, Object.fromEntries(Array.from({ length: 23 }, (_, at) => [`packages/core/src/x${at}.ts`, '']))],
  [INSIDE, transport(`import { x } from '../../core/src/x.ts';`)],
  [INSIDE, transport(`import { x } from '../test/x.ts';`)],
  [FORMS, core(`export default 1;`)],
  [FORMS, core(`export default class X {}`)],
  [FORMS, core(`enum X { A }`)],
  [FORMS, core(`namespace X { export const a = 1; }`)],
  [LISTED, core(`export * from './y.ts';`)],
  [LISTED, { 'packages/node/src/index.ts': `export * from './node.ts';` }],
  [LISTED, core(`export type * from './y.ts';`)],
  [PURE, core(`const now = Date.now();`)],
  [PURE, core(`const born = new Date();`)],
  [PURE, core(`const { random } = Math; const x = Math.random();`)],
  [PURE, core(`const f = async () => 1;`)],
  [PURE, core(`class X { async f() {} }`)],
  [PURE, core(`for await (const x of y) f(x);`)],
  [PURE, core(`const x = Promise.resolve();`)],
  [PURE, core(`console.log(1);`)],
  [PURE, core(`const { nextTick } = process;`)],
  [PURE, core(`setTimeout(f, 1);`)],
  [PURE, core(`const x = { Buffer };`)],
  [PURE, base(`import { randomBytes } from 'node:crypto';`)],
  [PURE, base(`import type { Socket } from 'net';`)],
  [PROMISES, core(`export interface X { f(): Promise<void> }`)],
  [PORTS, runtime(`const x = Date.now();`)],
  [PORTS, runtime(`const x = Math.random();`)],
  [PORTS, runtime(`setImmediate(f);`)],
  [PORTS, runtime(`process.nextTick(f);`)],
  [PORTS, runtime(`queueMicrotask(f);`)],
  [PORTS, runtime(`import { setTimeout as sleep } from 'node:timers/promises';`)],
  [FILES, checkpoint(`import { open } from 'node:fs/promises';`)],
  [FILES, checkpoint(`const x = Date.now();`)],
  [DOWNWARDS, checkpoint(`import { manifestCodec } from '@gaios/proto';`)],
];

const kept: readonly (readonly [string, Sources])[] = [
  [
    UNTYPED,
    {
      'packages/typed/client/src/x.ts': TYPED_VALUE,
      'packages/node/src/typed-link.ts': TYPED_VALUE,
      'packages/cli/src/typed-link.ts': TYPED_VALUE,
      'proto/src/x.ts': `import { x } from '@gaios/handles/internal';`,
    },
  ],
  [FOLDER_CYCLES, importing(['a/x.ts', '../b/x.ts'], ['a/y.ts', './deep/x.ts'], ['a/deep/y.ts', '../x.ts'])],
  [
    UNTYPED_TESTS,
    {
      'verify/src/x.ts': `import { Node } from 'gaios/engine';`,
      'verify/src/link/typed-link.ts': TYPED_VALUE,
      'verify/runners/src/x.ts': TYPED_VALUE,
    },
  ],
  [PACKAGE_CYCLES, RAISES_LATE],
  [CODES, { ...codeIn('sm-base'), ...RAISES_LATE }],
  [CODES, { ...codeIn('backups'), ...runtime(`if (error.code === 'LATE') retry();`) }],
  [SHORT, runtime(`const { read } = encoder.encodeInto(text, bytes); done += writeSync(fd, bytes);`)],
  [SHORT, runtime(`const { buffer, bytesRead } = await file.read(bytes, 0, 100, 0);`)],
  [
    SHORT,
    runtime(
      `await file.write(bytes, 0); stream.write(text, 'latin1'); f(() => state.copy()); copy(from, to);`,
    ),
  ],
  [PLACE, core('')],
  [DOWNWARDS, core(`import type { Batch } from '@gaios/sm-base';`)],
  [
    TYPES,
    core(
      `import type { Batch } from '@gaios/sm-base'; import { type Proposal } from '@gaios/sm-base'; import { x } from './y.ts';`,
    ),
  ],
  [MEMBERSHIP, { 'packages/config-sm/src/x.ts': `import type { Member } from '@gaios/core';` }],
  [
    LIBRARIES,
    transport(`import { WebSocket } from 'ws'; import net from 'node:net'; import { x } from '#proto';`),
  ],
  [DOWNWARDS, { 'packages/services/src/x.ts': `import { x } from '@gaios/engine/internal';` }],
  [SERVED, { 'packages/services/src/x.ts': `let group: ServedGroup;` }],
  [SERVED, { 'packages/operations/src/x.ts': `let group: Group;` }],
  [HTTP, { 'packages/services/src/x.ts': `import { createServer } from 'node:http';` }],
  [INSIDE, { 'packages/core/src/deep/x.ts': `import { x } from '../y.ts';` }],
  [
    CIRCLES,
    {
      'packages/core/src/a.ts': `import './b.ts'; import './c.ts';`,
      'packages/core/src/b.ts': `import './c.ts';`,
      'packages/core/src/c.ts': '',
    },
  ],
  [FORMS, core(`export const x = 1; export interface Y {}`)],
  [LISTED, { 'packages/node/src/index.ts': `export * from './engine.ts';` }],
  [LISTED, core(`export { x, type Y } from './y.ts'; import * as z from './z.ts';`)],
  // Property names, words in comments and strings, and types do not count as uses.
  [
    PURE,
    core(
      `// Date.now()\nconst x = 'Math.random()'; y.console; const z = { process: 1 }; interface W { Date: number }`,
    ),
  ],
  [PURE, base(`export interface X { f(): Promise<void> }`)],
  [PROMISES, base(`export interface X { f(): Promise<void> }`)],
  [PORTS, { 'packages/engine/src/adapters/system-ports.ts': `setImmediate(f);` }],
  [FILES, { 'packages/checkpoint/src/adapters/node-files.ts': `import { open } from 'node:fs/promises';` }],
  [FILES, checkpoint(`import { createHash } from 'node:crypto';`)],
  [PORTS, runtime(`clock.setTimer(1, f); process.on('exit', f);`)],
];

describe('rules', () => {
  test.each(broken)('%s: rejects %j', (rule, sources) => {
    expect(violations(rule, sources)).not.toEqual([]);
  });

  test.each(kept)('%s: accepts %j', (rule, sources) => {
    expect(violations(rule, sources)).toEqual([]);
  });

  test('a cycle is reported once, with its files', () => {
    const sources = {
      'packages/core/src/a.ts': `import { b } from './b.ts';`,
      'packages/core/src/b.ts': `import type { C } from './deep/c.ts';`,
      'packages/core/src/deep/c.ts': `export { a } from '../a.ts';`,
    };
    expect(violations(CIRCLES, sources)).toEqual([
      'packages/core/src/a.ts → packages/core/src/b.ts → packages/core/src/deep/c.ts → packages/core/src/a.ts',
    ]);
  });

  test('every rule has a violation here', () => {
    const tested = new Set(broken.map(([rule]) => rule)).add(CIRCLES);
    expect([...tested].toSorted()).toEqual(Object.keys(rules).toSorted());
  });
});
