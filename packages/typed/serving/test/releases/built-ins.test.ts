import { afterEach, expect, test } from '@jest/globals';
import { counter, fleets, release } from './fleet.ts';

const start = fleets();
afterEach(() => void Reflect.deleteProperty(BigInt.prototype, 'toJSON'));

test('a changed built-in is named at the start, and by the replay that it alters', async () => {
  const write = 'write = this.command(() => (this.state.total += JSON.stringify(1n).length));';
  const first = release(counter(1, write));
  const fleet = await start({ voters: 1, machines: first });
  const { cluster } = fleet;
  const restart = async (machines: Uint8Array): Promise<void> => {
    await cluster.stop(1);
    await cluster.complete(cluster.boot(1, { machines }));
    await cluster.advance(2_000);
  };
  await expect(fleet.call('write')).rejects.toMatchObject({ code: 'COMMAND_FAILED' });
  await cluster.advance(10_000);
  await restart(release(counter(1, `${write} static { BigInt.prototype.toJSON = () => 1; }`)));
  expect(fleet.lines).toContainEqual(expect.stringMatching(/^warn: .* changes BigInt\.prototype\.toJSON/));
  expect(fleet.errors).toContainEqual(
    expect.stringMatching(/replay differs.* changed BigInt\.prototype\.toJSON/),
  );

  Reflect.deleteProperty(BigInt.prototype, 'toJSON');
  await restart(first);
  expect(await fleet.call('total')).toBe(0);
});

test("an error with the words of a stack overflow fails only the handler's call", async () => {
  const fail = 'fail = this.command(unchecked(), (text) => { throw new RangeError(text); });';
  const fleet = await start({ voters: 1, machines: release(counter(1, fail)) });
  await expect(fleet.call('fail', 'Maximum call stack size exceeded')).rejects.toMatchObject({
    code: 'COMMAND_FAILED',
  });
  expect(await fleet.call('add', 1)).toBe(1);
});

test('a replacement of Math.random ends with its handler', async () => {
  const draw =
    'draw = this.command(unchecked(), (seed) => { if (seed) Math.random = () => seed; return Math.random(); });';
  const fleet = await start({ voters: 1, machines: release(counter(1, draw)) });
  expect(await fleet.call('draw', 7)).toBe(7);
  expect(await fleet.call('draw', 0)).toBeLessThan(1);
});
