/** A node in a process that is not plain Node.js, and a handle in the hands of a framework. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterEach, expect, jest, test } from '@jest/globals';
import { StrictMachine, throwing } from 'gaios';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';

afterEach(closeAll);

class Seats extends StrictMachine {
  static smId = 1;
  state = { free: 100 };
  book = this.command(() => --this.state.free);
}

test.each(['Bun', 'Deno'])('%s is refused before the data folder is made', async (name) => {
  const dataDir = join(fs.mkdtempSync(join(tmpdir(), 'gaios-runtime-')), 'data');
  closesLater(() => fs.rmSync(join(dataDir, '..'), { recursive: true }));
  Object.defineProperty(process.versions, name.toLowerCase(), { value: '2.0.0', configurable: true });
  closesLater(() => void Reflect.deleteProperty(process.versions, name.toLowerCase()));
  await expect(runAlone({ dataDir })).rejects.toMatchObject({
    code: 'UNSUPPORTED_RUNTIME',
    message: expect.stringContaining(`a node needs Node.js, because ${name}`),
  });
  expect(fs.existsSync(dataDir)).toBe(false);
});

test('a handle has no name for which frameworks probe, and still reports a misspelt member', async () => {
  const node = await runAlone({ stateMachines: () => [new Seats()] });
  for (const handle of [node.machine(Seats), throwing(node.machine(Seats))]) {
    const probes = ['then', 'onModuleInit', 'onApplicationShutdown', 'getter', '__v_raw', '@@observable'];
    expect(probes.filter((name) => handle[name] !== undefined)).toEqual([]);
    expect(jest.isMockFunction(handle)).toBe(false);
    expect({ handle }).not.toEqual({ handle: 1 });
    expect(() => expect(handle).toBeUndefined()).toThrow('"watch": [Function watch]');
    expect(`${JSON.stringify(handle)} ${inspect(handle)}`).toMatch(/^\{\} /);
    await expect(handle.bok()).rejects.toMatchObject({ code: 'UNKNOWN_NAME' });
  }
  expect(await node.machine(Seats).book()).toBe(99);
});

test('a handle has such a name if its machine has that member', async () => {
  class Catalogue extends Seats {
    hasAttribute = this.view(() => true);
  }
  const node = await runAlone({ stateMachines: () => [new Catalogue()] });
  expect(await throwing(node.machine(Catalogue)).hasAttribute()).toBe(true);
  const withoutClass = node.machine(1, { urgent: true });
  await withoutClass.book();
  expect([await withoutClass.hasAttribute(), withoutClass.getter]).toEqual([true, undefined]);
});

test.each(['onMasterChange', 'onMembershipChange'])(
  '%s is called as a method of the options',
  async (name) => {
    let tell;
    const told = new Promise((resolve) => (tell = resolve));
    await runAlone({
      [name]() {
        tell(this?.nodeId);
      },
    });
    expect(await told).toBe(1);
  },
);
