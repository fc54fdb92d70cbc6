import { EventEmitter } from 'node:events';
import { afterEach, expect, jest, test } from '@jest/globals';
import { systemClock } from '../../engine/src/adapters/system-ports.ts';
import { ThreadPool } from './pool.ts';

afterEach(() => void jest.restoreAllMocks());

test('close() waits for a worker that does not end, and says so', async () => {
  const cancel = jest.fn();
  const setTimer = jest.spyOn(systemClock, 'setTimer').mockReturnValue({ cancel });
  const log = jest.fn();
  let end = () => {};
  const terminate = () => new Promise<void>((resolve) => (end = resolve));
  const worker = Object.assign(new EventEmitter(), { postMessage() {}, terminate });
  const pool = new ThreadPool({
    threads: { module: 'machines.mjs' },
    dataDir: undefined,
    telemetry: { log } as never,
    limitMs: () => 0,
    startWorker: () => worker as never,
  });
  const started = pool.start();
  const closed = pool.close();
  await expect(started).rejects.toMatchObject({ code: 'CLOSED' });

  setTimer.mock.lastCall![1]();
  expect(log).toHaveBeenCalledWith('warn', expect.stringContaining('native code'), { thread: 0 });
  expect(cancel).not.toHaveBeenCalled();
  end();
  await closed;
  expect(cancel).toHaveBeenCalled();
});
