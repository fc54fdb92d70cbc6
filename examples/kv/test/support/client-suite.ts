/** Tests with real Redis clients, for a fake node and for real clusters. */

import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { RedisStore } from 'connect-redis';
import { Redis } from 'ioredis';
import { createClient } from 'redis';

import { needs } from '../../../../test/support/needs.ts';
import { until } from './cluster.ts';
import { runTool } from './tools.ts';

/** `port` is called when the tests run. */
export const clientSuite = (name: string, port: () => number): void => {
  describe(`redis-cli on ${name}`, () => {
    const cli = async (args: readonly string[], input?: string | Buffer): Promise<string> => {
      const { stdout, stderr, code } = await runTool('redis-cli', ['-p', String(port()), ...args], input);
      expect({ stderr, code }).toEqual({ stderr: '', code: 0 });
      return stdout;
    };

    needs('redis-cli')('commands as arguments', async () => {
      expect(await cli(['FLUSHALL'])).toBe('OK\n');
      expect(await cli(['SET', 'cli', 'a value'])).toBe('OK\n');
      expect(await cli(['GET', 'cli'])).toBe('a value\n');
      expect(await cli(['--no-raw', 'GET', 'none'])).toBe('(nil)\n');
      expect(await cli(['--no-raw', 'INCR', 'cli-n'])).toBe('(integer) 1\n');
      expect(await cli(['--no-raw', 'MGET', 'cli', 'none'])).toBe('1) "a value"\n2) (nil)\n');
      expect(await cli(['--no-raw', 'SELECT', '5'])).toBe('(error) ERR DB index is out of range\n');
    });

    needs('redis-cli')('commands on stdin, and a value on stdin', async () => {
      expect(await cli([], 'SET a 1\nINCR a\nGET a\nHELLO 2 SETNAME x\nCLIENT GETNAME\n')).toMatch(
        /^OK\n2\n2\nserver\nredis\n[^]*\nx\n$/,
      );
      const value = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
      expect(await cli(['-x', 'SET', 'bytes'], value)).toBe('OK\n');
      expect(await cli(['GET', 'bytes'])).toBe(`${value.toString('latin1')}\n`);
    });

    needs('redis-cli')('RESP3', async () => {
      expect(await cli(['-3', '--no-raw', 'CONFIG', 'GET', 'databases'])).toBe('1# "databases" => "1"\n');
    });

    needs('redis-cli')('--pipe loads a protocol stream', async () => {
      const lines = Array.from({ length: 1_000 }, (_, index) => `SET pipe:${index} ${index}\r\n`).join('');
      expect(await cli(['--pipe'], lines)).toContain('errors: 0, replies: 1000');
      expect(await cli(['GET', 'pipe:999'])).toBe('999\n');
    });
  });

  describe(`redis-benchmark on ${name}`, () => {
    /** Returns the names of the benchmarks. redis-benchmark ends with exit code 1 at the first error reply. */
    const benchmark = async (args: readonly string[]): Promise<string[]> => {
      const { stdout, stderr, code } = await runTool('redis-benchmark', [
        '-p',
        String(port()),
        '--csv',
        ...args,
      ]);
      expect({ stderr, code }).toEqual({ stderr: '', code: 0 });
      return stdout
        .trim()
        .split('\n')
        .map((line) => line.split(',')[0] ?? '');
    };

    needs('redis-benchmark')('all benchmarks of supported commands', async () => {
      const names = await benchmark(['-n', '1000', '-c', '20', '-t', 'ping,set,get,incr,mset']);
      expect(names).toEqual(
        ['test', 'PING_INLINE', 'PING_MBULK', 'SET', 'GET', 'INCR', 'MSET (10 keys)'].map(
          (each) => `"${each}"`,
        ),
      );
    });

    needs('redis-benchmark')('pipelined, with random keys and large values', async () => {
      const small = ['-n', '4000', '-c', '10', '-P', '64', '-r', '1000', '-t', 'set,get,incr'];
      expect(await benchmark(small)).toHaveLength(4);
      const large = ['-n', '100', '-c', '4', '-d', '200000', '-t', 'set,get'];
      expect(await benchmark(large)).toHaveLength(3);
    });
  });

  describe(`node-redis on ${name}`, () => {
    let redis: ReturnType<typeof createClient>;

    beforeAll(async () => {
      redis = createClient({ url: `redis://127.0.0.1:${port()}` });
      await redis.connect();
      await redis.flushDb();
    });

    afterAll(async () => {
      await redis.close();
    });

    test('speaks RESP3, takes a lock, and runs a transaction', async () => {
      expect(await redis.clientInfo()).toMatchObject({ resp: 3 });
      expect(await redis.configGet('databases')).toEqual({ databases: '1' });
      const lock = { condition: 'NX', expiration: { type: 'PX', value: 300_000 } } as const;
      expect([await redis.set('lock', 'me', lock), await redis.set('lock', 'you', lock)]).toEqual([
        'OK',
        null,
      ]);
      expect(await redis.multi().incr('n').pExpire('n', 9_000).get('n').exec()).toEqual([1, 1, '1']);
      await expect(redis.multi().incr('a').incr('b').exec()).rejects.toThrow('CROSSSLOT');
      expect(await redis.time()).toEqual([
        expect.stringMatching(/^\d{10}$/),
        expect.stringMatching(/^\d{1,6}$/),
      ]);
    });

    test('a key expires', async () => {
      await redis.pSetEx('brief', 20, 'x');
      expect(await until('the key is gone', async () => (await redis.get('brief')) === null)).toBe(true);
    });

    test('connect-redis keeps sessions in all groups', async () => {
      const store = new RedisStore({ client: redis });
      const ids = Array.from({ length: 250 }, (_, index) => `id${index}`);
      await Promise.all(ids.map((id) => store.set(id, { cookie: { originalMaxAge: null }, user: id })));
      expect(await store.get('id7')).toMatchObject({ user: 'id7' });
      await store.touch('id7', { cookie: { originalMaxAge: null, expires: new Date(Date.now() + 600_000) } });
      expect(await redis.ttl('sess:id7')).toBeLessThanOrEqual(600);
      await store.destroy('id0');
      expect(await store.length()).toBe(249);
      const all = (await store.all()) as { user: string }[];
      expect(all.map(({ user }) => user).toSorted()).toEqual(ids.slice(1).toSorted());
      await store.clear();
      expect([await store.length(), await redis.get('lock')]).toEqual([0, 'me']);
    });
  });

  describe(`ioredis on ${name}`, () => {
    let redis: Redis;

    beforeAll(async () => {
      redis = new Redis({ port: port(), host: '127.0.0.1', connectionName: 'tester', lazyConnect: true });
      await redis.connect();
      await redis.flushall();
    });

    afterAll(async () => {
      await redis.quit();
    });

    test('strings, counters and several keys', async () => {
      expect(await redis.set('a', 'x')).toBe('OK');
      expect(await redis.get('a')).toBe('x');
      expect(await redis.set('a', 'y', 'NX')).toBeNull();
      expect(await redis.set('a', 'y', 'GET')).toBe('x');
      expect(await redis.incrby('n', 5)).toBe(5);
      expect(await redis.mset({ b: '1', c: '2' })).toBe('OK');
      expect(await redis.mget('a', 'b', 'none', 'c')).toEqual(['y', '1', null, '2']);
      expect((await redis.keys('*')).toSorted()).toEqual(['a', 'b', 'c', 'n']);
      expect(await redis.dbsize()).toBe(4);
      expect(await redis.del('a', 'b', 'none')).toBe(2);
      expect(await redis.client('GETNAME')).toBe('tester');
      expect(await redis.call('GAIOS.CAS', 'c', '2', '3')).toBe(1);
    });

    test('binary values', async () => {
      const value = Buffer.from(Array.from({ length: 100_000 }, (_, index) => index % 256));
      await redis.set(Buffer.from([0, 255, 13, 10]), value);
      expect(await redis.getBuffer(Buffer.from([0, 255, 13, 10]))).toEqual(value);
    });

    test('pipelines are answered in order', async () => {
      const pipeline = redis.pipeline();
      for (let index = 0; index < 100; index++) pipeline.set(`p${index % 7}`, index).get(`p${index % 7}`);
      const replies = await pipeline.exec();
      expect(replies).toHaveLength(200);
      for (const [index, [error, reply]] of (replies ?? []).entries()) {
        expect(error).toBeNull();
        expect(reply).toBe(index % 2 === 0 ? 'OK' : String((index - 1) / 2));
      }
    });

    test('a lock, a rate limit and a scan', async () => {
      expect(await redis.set('lock', 'me', 'PX', 300_000, 'NX')).toBe('OK');
      expect(await redis.set('lock', 'you', 'PX', 300_000, 'NX')).toBeNull();
      expect(await redis.multi().incr('rate').expire('rate', 300).ttl('rate').exec()).toEqual([
        [null, 1],
        [null, 1],
        [null, 300],
      ]);
      expect((await redis.scanStream({ match: 'lock' }).toArray()).flat()).toEqual(['lock']);
    });

    test('error replies reject', async () => {
      await redis.set('word', 'x');
      await expect(redis.incr('word')).rejects.toThrow('ERR value is not an integer or out of range');
      await expect(redis.call('NOSUCH', 'a')).rejects.toThrow("ERR unknown command 'NOSUCH'");
    });
  });
};
