/**
 * Checks that a state machine depends on nothing but its state, the value and the context. Every replica executes the
 * same operations. If a machine uses random numbers or reads a clock, the replicas diverge and the group stops.
 *
 *   await checkDeterminism(() => new Bank(), operations);
 */

import { isDeepStrictEqual } from 'node:util';
import { CLOSE_GROUP, GaiosError, OPEN_GROUP, type ExecuteContext, type StateMachine } from '@gaios/sm-base';
import { versionOf } from '@gaios/sm-base/internal';
import { withTraps } from './determinism-traps.ts';
import { inTurn } from './in-turn.ts';
import { checkNames, type OptionNames } from '../util/options.ts';

export interface DeterminismOptions {
  /** Default 0. */
  readonly groupIdx?: number;
  /** Agreed time of the first operation, ms. Each further operation is one second later. Default 2026-01-01. */
  readonly nowMs?: number;
}

/** `facts` of a `NOT_DETERMINISTIC` error. */
export interface DeterminismFacts {
  /** Position of the first operation that is not deterministic, from 0. */
  readonly operation: number;
  readonly reason: 'called' | 'threw' | 'result' | 'stateHash' | 'value-changed';
  /** The function that was called, for example `Date.now`, if the reason is `called`. */
  readonly called?: string;
  /** What the two instances returned, if the reason is `result` or `stateHash`. */
  readonly first?: unknown;
  readonly second?: unknown;
}

const OPTIONS: OptionNames<DeterminismOptions> = { groupIdx: true, nowMs: true };

const START_MS = Date.UTC(2026, 0, 1);
const STEP_MS = 1000;

/** The context of the operation at a position, the same on every replica. Each operation has its own instance. */
export const contextAt = (operation: number, options: DeterminismOptions = {}): ExecuteContext => ({
  groupIdx: options.groupIdx ?? 0,
  instanceId: operation + 1,
  batchIndex: 0,
  nowMs: (options.nowMs ?? START_MS) + operation * STEP_MS,
});

/** As `contextAt`, with the machine's own version in force. */
export const contextFor = (
  machine: StateMachine,
  operation: number,
  options?: DeterminismOptions,
): ExecuteContext => ({
  ...contextAt(operation, options),
  version: versionOf(machine),
});

/**
 * Executes every operation on two instances of the machine and compares results and `stateHash` after each.
 *
 * @throws GaiosError `NOT_DETERMINISTIC` with `DeterminismFacts`. They name the first operation that gives different
 *   results, changes its value, throws, or calls `Date`, `Math.random`, `performance.now`, `process.hrtime` or a random
 *   function of `crypto`
 */
export const checkDeterminism = async (
  makeMachine: () => StateMachine | Promise<StateMachine>,
  operations: readonly Uint8Array[],
  options: DeterminismOptions = {},
): Promise<void> => {
  checkNames('`checkDeterminism`', options, OPTIONS);
  const machines = [await makeMachine(), await makeMachine()];
  if (machines[0] === machines[1]) {
    throw new GaiosError('INVALID_ARGUMENT', 'the factory made the same machine twice');
  }
  const { groupIdx } = contextAt(0, options);
  const open: StateMachine[] = [];
  const check = async (): Promise<void> => {
    for (const machine of machines) {
      await machine[OPEN_GROUP]?.(groupIdx);
      open.push(machine);
    }
    await compareAll(machines, operations, options);
  };
  await inTurn([check, () => inTurn(open.map((machine) => () => machine[CLOSE_GROUP]?.(groupIdx)))]);
};

const compareAll = async (
  machines: readonly StateMachine[],
  operations: readonly Uint8Array[],
  options: DeterminismOptions,
): Promise<void> => {
  await withTraps(async (watch) => {
    for (const [operation, value] of operations.entries()) {
      const seen: Seen[] = [];
      for (const machine of machines) {
        let called: string | undefined;
        const act = (): Promise<Seen> =>
          execute(machine, value, contextFor(machine, operation, options), operation);
        // Report a trapped call rather than the result or the error that it led to.
        const settled = await watch((what) => (called ??= what), act).then(
          (each) => ({ each }),
          (thrown: unknown) => ({ thrown }),
        );
        if (called !== undefined) throw refusal({ operation, reason: 'called', called });
        if ('thrown' in settled) throw settled.thrown;
        seen.push(settled.each);
      }
      compare(operation, seen);
    }
  });
};

interface Seen {
  readonly result: unknown;
  readonly stateHash: unknown;
}

const execute = async (
  machine: StateMachine,
  value: Uint8Array,
  context: ExecuteContext,
  operation: number,
): Promise<Seen> => {
  const bytes = Buffer.from(value);
  try {
    const result = await machine.execute(bytes, context);
    if (!isDeepStrictEqual(bytes, Buffer.from(value))) {
      throw refusal({ operation, reason: 'value-changed' });
    }
    const at = { version: versionOf(machine) };
    return { result, stateHash: await machine.stateHash?.(context.groupIdx, undefined, at) };
  } catch (thrown) {
    if (thrown instanceof GaiosError && thrown.code === 'NOT_DETERMINISTIC') throw thrown;
    throw refusal({ operation, reason: 'threw' }, thrown);
  }
};

const compare = (operation: number, [first, second]: readonly Seen[]): void => {
  for (const reason of ['result', 'stateHash'] as const) {
    const [one, two] = [first?.[reason], second?.[reason]];
    if (!isDeepStrictEqual(one, two)) throw refusal({ operation, reason, first: one, second: two });
  }
};

const sentences: { readonly [K in DeterminismFacts['reason']]: (facts: DeterminismFacts) => string } = {
  called: ({ called }) => `calls ${called}`,
  threw: () => 'throws; an operation that is invalid on every replica is a result, not an error',
  result: () => 'gives different results on two instances; do they share a variable?',
  stateHash: () => 'leaves two instances with different hashes; do they share a variable?',
  'value-changed': () => 'changes the bytes of its value',
};

const refusal = (facts: DeterminismFacts, cause?: unknown): GaiosError =>
  new GaiosError('NOT_DETERMINISTIC', `operation ${facts.operation} ${sentences[facts.reason](facts)}`, {
    facts: { ...facts },
    ...(cause === undefined ? {} : { cause }),
  });
