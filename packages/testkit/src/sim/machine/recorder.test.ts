import { StateMachine } from '@gaios/sm-base';
import { expect, jest, test } from '@jest/globals';
import { Recorder } from './recorder.ts';

const error = new Error('given up');
const ends = {
  throws: () => {
    throw error;
  },
  rejects: () => Promise.reject(error),
};

test.each([
  ['execute', 'throws'],
  ['execute', 'rejects'],
  ['executeBatch', 'throws'],
  ['executeBatch', 'rejects'],
])('if %s %s, the listener gets the operations and the node gets the error', async (method, how) => {
  class Failing extends StateMachine {
    smId = 1;
    execute = ends[how];
    executeBatch = ends[how];
  }
  const listener = { before: jest.fn(), executed: jest.fn(), inDoubt: jest.fn(), loaded: jest.fn() };
  const recorder = new Recorder(new Failing(), listener);
  const [value, context] = [Uint8Array.of(7), { groupIdx: 0, instanceId: 5, batchIndex: 0, nowMs: 1 }];
  const call = () =>
    method === 'execute' ? recorder.execute(value, context) : recorder.executeBatch([value], [context]);

  await expect(Promise.resolve().then(call)).rejects.toBe(error);
  expect(listener.inDoubt.mock.calls).toEqual([[[value], [context]]]);
  expect(listener.executed).not.toHaveBeenCalled();
});
