import { decodeState } from '@gaios/codec';
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { StateTransaction } from '../src/transaction/state-transaction.ts';
import { handlers, runHandler, sampleState, snapshotOf, type Handler } from './random-handlers.ts';

const numRuns = Number(process.env.RUNS ?? 100);
const reloaded = (state: unknown): unknown => decodeState(Buffer.from(snapshotOf(state), 'hex'));

const attempt = (state: unknown, handler: Handler): { state: unknown; record?: string[]; error?: string } => {
  const transaction = new StateTransaction(state);
  try {
    const record = runHandler(transaction, handler);
    return { record, state: transaction.commit() };
  } catch (error) {
    transaction.rollback();
    return { state, error: String(error) };
  }
};

test('a handler does what it does on plain data, and one that fails does nothing', () => {
  fc.assert(
    fc.property(fc.array(handlers, { minLength: 1, maxLength: 6 }), (calls) => {
      let state = reloaded(sampleState());
      const twin = { state: reloaded(state) };
      for (const handler of calls) {
        const { state: next, ...outcome } = attempt(state, handler);
        const error = expect.stringMatching(/the handler fails|^GaiosError: state.* cannot be encoded/);
        expect(outcome).toEqual(handler.failure ? { error } : { record: runHandler(twin, handler) });
        state = next;
        expect(snapshotOf(state)).toBe(snapshotOf(twin.state));
      }
    }),
    { numRuns },
  );
});

test('a replica that loads a snapshot before each call reads and fails as one that never does', () => {
  fc.assert(
    fc.property(fc.array(handlers, { minLength: 2, maxLength: 6 }), (calls) => {
      let state = reloaded(sampleState());
      for (const handler of calls) {
        const loaded = attempt(reloaded(state), handler);
        const replayed = attempt(state, handler);
        state = replayed.state;
        expect({ ...loaded, state: snapshotOf(loaded.state) }).toEqual({
          ...replayed,
          state: snapshotOf(state),
        });
      }
    }),
    { numRuns: Math.ceil(numRuns / 3) },
  );
});
