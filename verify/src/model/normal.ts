/**
 * The normal form of a node, and a text that two nodes share exactly if they are equal. The normal form leaves out what
 * cannot affect any later step. model-reductions.test.ts checks this with pairs of nodes, of which one is normalised
 * after every step and the other is not: both must send the same messages and make the same choices.
 *
 * | what | becomes | because |
 * | --- | --- | --- |
 * | the clock | 0 | it stands still; a timeout moves it past every deadline for one step |
 * | a deadline | `LATER_MS` or never | for the same reason, it matters only whether the deadline is set |
 * | the start of a flight or queue, the next waiting time | constant | batches never wait; waits end by a timeout |
 * | numbers of writes | counted from the last durable one | they are only compared, and all durable ones are equal |
 * | `highestSeen` at or below the own promise | 0 | it is used only together with the promise, which never goes down |
 * | `heard` at or below the own `chosenUpTo` | absent | only entries above it have an effect |
 * | `heardHistoryId`, once a configuration is known | 0 | only an empty node uses it |
 * | the end of the time that a candidate has to fetch open instances | `LATER_MS`, or 0 if past | only this matters |
 * | the patience of a learner | 1 | waits end by a timeout |
 * | the time when trailing voters are next sent to | `LATER_MS`, or 0 if past | only this matters |
 * | the usual time to a quorum | 0 | a needed voter is silent when a timeout says so |
 * | acknowledgements and deadlines, if there are no timeouts | 0, never | they only decide what to repeat, and when |
 * | checksums of past instances | not in the text | they follow from the log, and are equal as long as the logs are |
 * | execution table and executor's configuration | not in the text | they follow from the log up to `executedUpTo` |
 */

import { isInstanceMap, type ReplicaState } from '@gaios/core';
import type { ModelNode } from './model-node.ts';
import { LATER_MS } from './setup.ts';

/** Objects that never change once they are made. All copies share them. */
const SHARED = new Set(['configuration', 'proposed', 'unit', 'requests', 'value', 'message']);

const copy = (value: unknown): unknown => {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(copy);
  if (value instanceof Set) return new Set(value);
  if (value instanceof Map) {
    const map = new Map<unknown, unknown>();
    for (const [key, item] of value) map.set(key, copy(item));
    return map;
  }
  if (isInstanceMap(value)) return value.map(copy);
  const result: Record<string, unknown> = {};
  for (const [name, item] of Object.entries(value)) result[name] = SHARED.has(name) ? item : copy(item);
  return result;
};

/** Copies a node, so that the copy can be changed. */
export const copyNode = (node: ModelNode): ModelNode => ({
  ...node,
  disk: { ...node.disk, records: new Map(node.disk.records) },
  state: node.state === undefined ? undefined : (copy(node.state) as ReplicaState),
  unsynced: [...node.unsynced],
  held: [...node.held],
  heldLoads: [...node.heldLoads],
  waiting: [...node.waiting],
  table: new Map(node.table),
});

const deadline = (atMs: number): number => (atMs === Infinity ? Infinity : LATER_MS);

export const normalise = (node: ModelNode, hasTimeouts: boolean): void => {
  const { state } = node;
  if (state === undefined) return;
  normaliseWrites(node, state);
  const { learner, proposer, session, reader, acceptor } = state;
  proposer.trailing.dueMs = proposer.trailing.dueMs > state.nowMs ? LATER_MS : 0;
  proposer.trailing.waitsSinceMs = 0;
  proposer.trailing.usualMs = 0;
  acceptor.askedUntilMs = acceptor.askedUntilMs > state.nowMs ? LATER_MS : 0;
  learner.patience = 1;
  state.nowMs = 0;
  state.wallMs = 0;
  if (state.configuration.version > 0) state.heardHistoryId = 0;
  for (const [peer, upTo] of learner.heard) if (upTo <= learner.chosenUpTo) learner.heard.delete(peer);
  const { keptFrom, asked, chosenUpTo, minChosen } = learner;
  for (const [peer, from] of keptFrom) if (from <= chosenUpTo + 1) keptFrom.delete(peer);
  // These entries are only reported to people, which happens when they are made.
  for (const [peer, from] of asked) if (from >= minChosen) asked.delete(peer);
  if (learner.ask !== undefined) learner.ask.deadlineMs = deadline(learner.ask.deadlineMs);
  if (learner.known <= learner.chosenUpTo) learner.known = 0;
  learner.inquireAtMs = deadline(learner.inquireAtMs);
  learner.inquireMs = 0;
  if (proposer.highestSeen <= acceptor.promised) proposer.highestSeen = 0;
  proposer.campaignDeadlineMs = deadline(proposer.campaignDeadlineMs);
  proposer.retryAtMs = deadline(proposer.retryAtMs);
  proposer.announceAtMs = deadline(proposer.announceAtMs);
  proposer.retryMs = LATER_MS;
  proposer.queuedSinceMs = 0;
  if (!hasTimeouts) forgetRepeats(state);
  session.retryAtMs = deadline(session.retryAtMs);
  if (session.retryAtMs === Infinity) session.watchedSeq = 0;
  session.handedBefore = 0;
  session.handedBallot = 0;
  session.retryMs = LATER_MS;
  for (const waiting of [reader.ask, reader.round]) if (waiting !== undefined) waiting.retryAtMs = LATER_MS;
};

/** Without timeouts, nothing is ever repeated. */
const forgetRepeats = ({ proposer, learner, session }: ReplicaState): void => {
  for (const told of proposer.announced.values()) told.acked = 0;
  proposer.campaignDeadlineMs = Infinity;
  proposer.retryAtMs = Infinity;
  session.retryAtMs = Infinity;
  if (learner.ask !== undefined) learner.ask.deadlineMs = Infinity;
  learner.inquireAtMs = Infinity;
  // The learner relies on this being at least as high as what each peer has reported.
  learner.known = Math.max(0, ...learner.heard.values());
};

const normaliseWrites = (node: ModelNode, state: ReplicaState): void => {
  const { durable } = node;
  if (durable === 0) return;
  const since = (seq: number): number => Math.max(0, seq - durable);
  state.writeSeq = since(state.writeSeq);
  node.durable = 0;
  node.unsynced = node.unsynced.map((write) => ({ ...write, seq: since(write.seq) }));
  node.held = node.held.map((send) => ({ ...send, after: since(send.after) }));
  node.heldLoads = node.heldLoads.map((load) => ({ ...load, after: since(load.after) }));
  node.waiting = node.waiting.map((each) => ({ ...each, after: since(each.after) }));
  if (node.restore !== undefined) node.restore = { ...node.restore, after: since(node.restore.after) };
  for (const [instanceId, held] of state.acceptor.accepted) {
    if (held.writeSeq > 0)
      state.acceptor.accepted.set(instanceId, { ...held, writeSeq: since(held.writeSeq) });
  }
};

/** These fields are not in the text; see the table above. */
const IMPLIED = new Set(['checksums', 'table']);

/** Writes the texts (keys) of nodes and letters. Values are long, few and shared, so the texts hold their numbers. */
export class KeyWriter {
  readonly #numbers = new Map<string, number>();
  readonly #known = new WeakMap<Uint8Array, number>();
  readonly #values: Uint8Array[] = [];

  /** The number of a value. Equal bytes have the same number. */
  valueOf(value: Uint8Array): number {
    const known = this.#known.get(value);
    if (known !== undefined) return known;
    const text = Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('latin1');
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.#values.push(value) - 1;
      this.#numbers.set(text, number);
    }
    this.#known.set(value, number);
    return number;
  }

  value(number: number): Uint8Array | undefined {
    return this.#values[number];
  }

  /** Nodes with equal keys are equal, except for fields that follow from the rest. */
  nodeKey(node: ModelNode): string {
    const { configuration: _implied, ...rest } = node;
    return this.key(rest);
  }

  key(value: unknown): string {
    if (typeof value === 'number') return value.toString(36);
    if (typeof value === 'string') return `"${value}"`;
    if (typeof value !== 'object' || value === null) return String(value);
    if (value instanceof Uint8Array) return `<${this.valueOf(value)}>`;
    if (Array.isArray(value)) return `[${value.map((item) => this.key(item)).join()}]`;
    if (value instanceof Set)
      return value.size === 0
        ? '()'
        : `(${[...value]
            .map((item) => this.key(item))
            .toSorted()
            .join()})`;
    if (value instanceof Map || isInstanceMap(value)) return this.#mapKey(value);
    let text = '{';
    for (const name in value) {
      if (!IMPLIED.has(name)) text += `${name}:${this.key((value as Record<string, unknown>)[name])},`;
    }
    return `${text}}`;
  }

  #mapKey(map: Iterable<[unknown, unknown]> & { readonly size: number }): string {
    if (map.size === 0) return '{}';
    return `{${[...map]
      .map(([key, item]) => `${this.key(key)}=${this.key(item)}`)
      .toSorted()
      .join()}}`;
  }
}
