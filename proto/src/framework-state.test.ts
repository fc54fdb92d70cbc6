import { expect, test } from '@jest/globals';
import {
  decodeFrameworkState,
  encodeFrameworkState,
  frameworkPieces,
  frameworkSteps,
  type FrameworkState,
} from './framework-state.ts';
import { VALUE_BYTES_MAX } from './limits.ts';
import { WireError } from './wire-error.ts';

const empty: FrameworkState = {
  format: 1,
  instanceId: 9,
  checksum: 3,
  nowMs: 5,
  configuration: new Uint8Array([1, 2]),
  executions: [],
  clients: [],
  machines: [],
};

test.each([0, 1, 100, 250])('the pieces of a state with %d clients add up to its encoding', (count) => {
  const result = { smId: 1, instanceId: 7, batchIndex: 0 };
  const state: FrameworkState = {
    ...empty,
    executions: [{ nodeId: 1, storageId: 'ab'.repeat(16), boot: 1, last: 4 }],
    clients: Array.from({ length: count }, (_, index) => ({
      clientId: `client ${index}`,
      forgottenUpTo: index,
      results: [
        { ...result, number: index + 1, result: undefined },
        { ...result, number: index + 2, result: new Uint8Array([index % 256]) },
      ],
    })),
    machines: [{ smId: 2, state: new Uint8Array([6]) }],
  };
  const pieces = [...frameworkPieces(state)];
  expect(Buffer.concat(pieces).equals(encodeFrameworkState(state))).toBe(true);
  expect(decodeFrameworkState(Buffer.concat(pieces))).toEqual(state);
});

test('the state of a state machine may be larger than a value, as a large directory of groups is', () => {
  const state = new Uint8Array(VALUE_BYTES_MAX + 1);
  const encoded = encodeFrameworkState({ ...empty, machines: [{ smId: 1, state }] });
  expect(decodeFrameworkState(encoded).machines[0]?.state.length).toBe(state.length);
});

const withClients = (ids: readonly number[]): FrameworkState => {
  const clients = ids.map((id) => ({ clientId: `client ${id}`, forgottenUpTo: id, results: [] }));
  const sessions = clients.map((each) => ({ ...each, usedMs: 5 }));
  return { ...empty, clients, sessions, machines: [{ smId: 2, state: new Uint8Array([6]) }] };
};
const thousand = Array.from({ length: 1_000 }, (_, id) => id);

test('many clients are decoded in many steps, and a few in one', () => {
  const pausesOf = (state: FrameworkState): number => [...frameworkSteps(encodeFrameworkState(state))].length;
  expect(pausesOf(withClients([1, 2]))).toBe(0);
  // Each hundred of 2,000 rows is parsed in one step, and validated in another.
  expect(pausesOf(withClients(thousand))).toBeGreaterThan(35);
  expect(decodeFrameworkState(encodeFrameworkState(withClients(thousand)))).toEqual(withClients(thousand));
});

test('damage is found in any step', () => {
  const twice = encodeFrameworkState(withClients([...thousand, 0]));
  expect(() => decodeFrameworkState(twice)).toThrow('a client is listed twice');
  const cut = encodeFrameworkState(withClients(thousand)).subarray(0, -1);
  expect(() => decodeFrameworkState(cut)).toThrow(WireError);
});
