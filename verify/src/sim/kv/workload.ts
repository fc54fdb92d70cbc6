/** The calls of the key-value machines, and the check of their results. */

import type { SeededRandom } from '@gaios/testkit-base';
import {
  violated,
  type ClientCall,
  type ExecutedOperation,
  type Workload,
  type WorkloadConsistency,
  type WorkloadOperation,
} from '@gaios/testkit-base/internal';
import { checkLinearizable, type HistoryEntry, type Model } from '../checkers/linearizability.ts';
import { applyKv, decodeKv, encodeKv, KV_SM_ID, type KvOperation } from './machine.ts';

/** An operation on the register behind one key. */
export type KeyOperation =
  | { readonly kind: 'read'; readonly result: string }
  /** The result is undefined if it is unknown. */
  | { readonly kind: 'write'; readonly write: KvOperation; readonly result: string | undefined };

export const registerModel: Model<string, KeyOperation> = {
  initial: '',
  key: (state) => state,
  step: (state, operation) => {
    if (operation.result !== undefined && operation.result !== state) return undefined;
    return operation.kind === 'read' ? state : applyKv(state, operation.write);
  },
};

export interface KvWorkloadOptions {
  /** Few keys cause conflicts. Many keys make the search for a linear order short. Default 8. */
  readonly keys?: number;
  /** Number of machines per group, with ids from 1 on. Every key belongs to one machine. Default 1. */
  readonly machines?: number;
}

/**
 * Sets, compare-and-sets and reads of a few keys, at every consistency level. Histories are checked for
 * linearizability, key by key.
 */
export class KvWorkload implements Workload {
  readonly #keys: number;
  readonly #machines: number;
  /** Number of histories for which the search gave up before it had an answer. */
  unknown = 0;

  constructor(options: KvWorkloadOptions = {}) {
    this.#keys = options.keys ?? 8;
    this.#machines = options.machines ?? 1;
  }

  operation(index: number, random: SeededRandom): WorkloadOperation {
    const number = random.below(this.#keys);
    const key = `k${number}`;
    const smId = KV_SM_ID + (number % this.#machines);
    if (random.chance(0.35)) {
      // This order of random draws must stay, so that stored scenarios keep their reads.
      const consistency = random.chance(0.8) ? drawConsistency(random) : 'local';
      const read = { kind: 'read', smId, query: key, consistency } as const;
      return consistency !== 'local' && random.chance(0.1) ? { ...read, barrier: true } : read;
    }
    const count = random.chance(0.1) ? 2 + random.below(3) : 1;
    const values = Array.from({ length: count }, (_, part) => this.#write(`${index}.${part}`, key, random));
    return { kind: 'propose', smId, values };
  }

  check(
    history: readonly ClientCall[],
    executedOf: (groupIdx: number) => readonly ExecutedOperation[],
  ): void {
    const values = new Map<number, Map<string, Held[]>>();
    for (const call of history) {
      const ofGroup = values.get(call.groupIdx) ?? valuesOf(executedOf(call.groupIdx));
      values.set(call.groupIdx, ofGroup);
      checkRead(call, ofGroup);
    }
    const byKey = new Map<string, HistoryEntry<KeyOperation>[]>();
    for (const call of history) {
      for (const { key, entry } of entriesOf(call)) {
        const name = `${call.groupIdx}/${key}`;
        const entries = byKey.get(name) ?? [];
        byKey.set(name, entries);
        entries.push(entry);
      }
    }
    for (const [name, entries] of byKey) {
      const { verdict } = checkLinearizable(registerModel, entries);
      if (verdict === 'unknown') this.unknown++;
      if (verdict === 'not-linearizable') {
        violated(
          'linearizability',
          `key ${name}\n${entries.map((entry) => JSON.stringify(entry)).join('\n')}`,
        );
      }
    }
  }

  #write(id: string, key: string, random: SeededRandom): Uint8Array {
    const padding = random.chance(0.1) ? 'x'.repeat(random.below(2000)) : '';
    const value = `v${id}${padding}`;
    if (random.chance(0.7)) return encodeKv({ id, kind: 'set', key, value });
    const expected = random.chance(0.5) ? '' : `v${random.below(200)}.0`;
    return encodeKv({ id, kind: 'cas', key, expected, value });
  }
}

const drawConsistency = (random: SeededRandom): WorkloadConsistency => {
  const level = random.pick(['linearizable', 'linearizable', 'linearizable', 'lease', 'bounded', 'session']);
  if (level === 'bounded') return { level, ms: random.pick([0, 20, 100, 500, 2_000]) };
  if (level === 'session') {
    return { level, of: random.pick(['own', 'own', 'own', 'own', 'own', 'ahead', 'foreign']) };
  }
  return level === 'lease' ? 'lease' : 'linearizable';
};

/** The value of a key from an instance on. */
interface Held {
  readonly instanceId: number;
  readonly value: string;
}

/** The successive values of each key in a group: one for each instance that wrote the key. */
const valuesOf = (history: readonly ExecutedOperation[]): Map<string, Held[]> => {
  const byKey = new Map<string, Held[]>();
  for (const { instanceId, value: bytes } of history) {
    const write = JSON.parse(bytes) as KvOperation;
    const held = byKey.get(write.key) ?? [];
    byKey.set(write.key, held);
    const last = held.at(-1);
    const value = applyKv(last?.value ?? '', write);
    if (last?.instanceId === instanceId) held.pop();
    held.push({ instanceId, value });
  }
  return byKey;
};

/** At every consistency level, a read must see exactly the instances up to the one that it names. */
const checkRead = (
  { groupIdx, operation, returnedAt, results, instanceId }: ClientCall,
  values: Map<string, Held[]>,
): void => {
  if (operation.kind !== 'read' || operation.barrier === true || returnedAt === Infinity) return;
  const held = values.get(String(operation.query)) ?? [];
  const expected = held.findLast((each) => each.instanceId <= instanceId)?.value ?? '';
  if (results[0] === expected) return;
  violated(
    'reads',
    `${String(operation.query)} read at ${groupIdx}/${instanceId} is ${String(results[0])}, but should be ${expected}`,
  );
};

/**
 * The history entries of a call. A call with several values counts as several operations between the same call and
 * return.
 */
const entriesOf = (
  call: ClientCall,
): { readonly key: string; readonly entry: HistoryEntry<KeyOperation> }[] => {
  const { operation, calledAt, returnedAt } = call;
  if (call.refused) return [];
  if (operation.kind === 'read') {
    const { consistency, barrier } = operation;
    const isOrdered = consistency === 'linearizable' || consistency === 'lease';
    if (!isOrdered || barrier === true || returnedAt === Infinity) return [];
    const read: KeyOperation = { kind: 'read', result: String(call.results[0]) };
    return [{ key: String(operation.query), entry: { operation: read, calledAt, returnedAt } }];
  }
  return operation.values.map((value, index) => {
    const write = decodeKv(value);
    const result = returnedAt === Infinity ? undefined : String(call.results[index]);
    // Slightly apart, because all positions must differ.
    const apart = index / 1024;
    return {
      key: write.key,
      entry: {
        operation: { kind: 'write', write, result },
        calledAt: calledAt + apart,
        returnedAt: returnedAt + apart,
      },
    };
  });
};
