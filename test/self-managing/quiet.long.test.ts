/** Real processes log no warning while they join and leave. Only here does the transport log. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { root } from '../install/project.ts';
import { freePorts } from '../support/ports.ts';

/** A busy computer causes these. */
const OF_LOAD = /^the process was paused|^a (proposal|read) was slow/;
const tuning = { electionTimeoutMs: 5_000 };

let folder;
let warnings;
const children = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-quiet-'));
  warnings = [];
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
});

const run = (name, options) => {
  const given = JSON.stringify({ dataDir: join(folder, name), hasLogger: true, tuning, ...options });
  const child = fork(join(root, 'test/self-managing/quiet-node.mjs'), [given], { execArgv: [] });
  children.push(child);
  child.on(
    'message',
    ({ warning }) => warning && !OF_LOAD.test(warning) && warnings.push(`${name}: ${warning}`),
  );
  const said = (key) =>
    new Promise((resolve) => child.on('message', (each) => each[key] && resolve(each[key])));
  return {
    running: said('isRunning'),
    ready: said('isReady'),
    stop: (signal = 'SIGTERM') => child.kill(signal) && once(child, 'exit'),
    change: (operation) => child.send(operation) && said('errors'),
  };
};

const expectKillWarns = async (node) => {
  await sleep(1_000);
  expect(warnings).toEqual([]);
  await node.stop('SIGKILL');
  await sleep(2_000);
  for (const message of ['link down', 'peer is down']) expect(warnings.join('\n')).toContain(message);
};

test('with discover: the first start, scaling, and rollouts with and without disks', async () => {
  const port = await freePorts(4);
  const addressOf = (place) => `127.0.0.1:${port + place}`;
  const discover = join(folder, 'addresses');
  const listed = new Set();
  const nodes = [];
  const publish = () => {
    writeFileSync(`${discover}.new`, JSON.stringify([...listed].map(addressOf)));
    renameSync(`${discover}.new`, discover);
  };
  const start = (place, name) => {
    listed.add(place);
    publish();
    // A first start warns if the other nodes take half of `silentAfterMs` to appear.
    const options = {
      discover,
      listenAddress: addressOf(place),
      tuning: { ...tuning, silentAfterMs: 10_000 },
    };
    nodes[place] = run(name, { ...options, hasLogger: name !== 'e' });
    return nodes[place].ready;
  };
  const stop = async (place) => {
    await nodes[place].stop();
    listed.delete(place);
    publish();
  };
  await Promise.all([start(0, 'a'), start(1, 'b'), start(2, 'c')]);
  await start(3, 'd');
  await stop(0);
  // A new node gets the address of one that has left.
  await start(0, 'e');
  await stop(1);
  await stop(2);
  await start(2, 'c');
  // This time, the node that has left is still a voter.
  await stop(0);
  await start(0, 'f');
  await expectKillWarns(nodes[3]);
}, 300_000);

test('with fixed members: a restart, and adding and removing a member', async () => {
  const port = await freePorts(5);
  const member = (nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId}` });
  const voters = [1, 2, 3].map(member);
  const start = (nodeId, nodes = voters) => run(`${nodeId}`, { nodeId, nodes });
  const nodes = [1, 2, 3].map((nodeId) => start(nodeId));
  await Promise.all(nodes.map(({ ready }) => ready));
  await nodes[2].stop();
  await start(3).ready;
  const added = start(4, [...voters, { ...member(4), role: 'learner' }]);
  await added.running;
  // The members refuse it meanwhile.
  await sleep(1_000);
  expect(await nodes[1].change({ kind: 'addMember', ...member(4) })).toEqual([]);
  expect(await nodes[1].change({ kind: 'removeMember', nodeId: 1 })).toEqual([]);
  await sleep(1_000);
  await nodes[0].stop('SIGKILL');
  await expectKillWarns(added);
}, 300_000);
