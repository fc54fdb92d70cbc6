/** An entry's outcome depends on the state, the entry and the release in force. These replays differ in everything else. */

import { fork } from 'node:child_process';
import { beforeAll, expect, test } from '@jest/globals';
import { builtProgram } from '../../../../test/support/built-program.ts';
import { needs } from '../../../../test/support/needs.ts';
import { findOtherNode } from '../../../../test/support/other-node.ts';
import { build, project } from '../../../typed/releases/test/project.ts';
import { eachOption } from '../../../sm-sqlite-base/test/support/each-option.ts';
import { shop } from './shop.ts';

const LIMIT_MS = 120_000;
const MAIN = await builtProgram(new URL('process.ts', import.meta.url));
const PRELOAD =
  "import { z } from 'zod'; z.config({ customError: () => 'preloaded' }); globalThis.setting = 'preloaded';";

/** Each process has a folder of its own. */
const run = (job, { env = {}, preload = '', execPath = process.execPath } = {}) =>
  new Promise((resolve, reject) => {
    const cwd = project({ 'preload.mjs': preload }, ['zod']);
    const execArgv = ['--import', './preload.mjs'];
    fork(MAIN, {
      cwd,
      execPath,
      execArgv,
      env: { ...process.env, ...env },
      serialization: 'advanced',
      timeout: LIMIT_MS,
    })
      .once('message', resolve)
      .once('close', (code) => reject(new Error(`the process has ended with ${code}`)))
      .send(job);
  });

const built = (edition, options?) => build({ 'machines.ts': shop(edition, options) }, ['zod']);
const ELSEWHERE = { env: { TZ: 'Pacific/Chatham', LC_ALL: 'tr_TR.UTF-8' }, preload: PRELOAD };

let releases, later, entries, outcomes;
beforeAll(async () => {
  releases = [await built(1), await built(2, { safeIntegers: true }), await built(3)];
  later = await built(4, Object.assign({}, ...eachOption.map(([, options]) => options)));
  ({ entries, outcomes } = await run({ releases }));
}, LIMIT_MS);

test('each release has left its mark', () => {
  for (const { view } of outcomes)
    for (const mark of ['Invalid email', 'edition 2', 'edition 3', 'later Iİı'])
      expect(JSON.stringify(view)).toContain(mark);
  expect(outcomes[1].view).toContainEqual({ text: 'bigint' });
});

test(
  'a process with a later release, and all options changed',
  async () => {
    expect(await run({ entries, own: later, batchSize: 1_000 })).toEqual(outcomes);
  },
  LIMIT_MS,
);

test(
  'a process that serves views and runs trials',
  async () => {
    expect(await run({ entries, own: releases[1], servesViews: true })).toEqual(outcomes);
  },
  LIMIT_MS,
);

test(
  'a process with preloaded libraries, another time zone and locale, and restarts',
  async () => {
    expect(await run({ entries, own: releases[0], batchSize: 3, restarts: true }, ELSEWHERE)).toEqual(
      outcomes,
    );
  },
  LIMIT_MS,
);

needs('other-node')(
  'all of that with another Node.js and SQLite',
  async () => {
    const job = { entries, own: later, batchSize: 5, servesViews: true, restarts: true };
    expect(await run(job, { ...ELSEWHERE, execPath: findOtherNode().path })).toEqual(outcomes);
  },
  LIMIT_MS,
);
