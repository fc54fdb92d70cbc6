/**
 * Encodes and decodes the replicated state of a group except that of the users' state machines (see
 * packages/engine/src/execution/framework-state.ts). It is part of a checkpoint, which may come from another node, so decoding
 * validates everything. Equal states have equal bytes.
 */

import { gaios } from '#proto';
import { NO_BYTES } from '@gaios/sm-base';
import {
  boot,
  bytes,
  counter,
  counterOrNone,
  type Field,
  instance,
  list,
  node,
  storageId,
  struct,
  text,
  unsigned32,
} from './fields.ts';
import { FRAMEWORK_FIELDS_MAX } from './limits.ts';
import { parseInSteps } from './reader.ts';
import { WireError } from './wire-error.ts';

export interface FrameworkState {
  /** The version of this encoding. */
  readonly format: number;
  readonly instanceId: number;
  /** The chained checksum at `instanceId`. */
  readonly checksum: number;
  /** The agreed time. */
  readonly nowMs: number;
  readonly configuration: Uint8Array;
  readonly executions: readonly StoredExecution[];
  readonly clients: readonly StoredClient[];
  readonly machines: readonly StoredMachine[];
  /** Whether the table of sessions is in force. */
  readonly hasSessions?: boolean | undefined;
  readonly sessions?: readonly (StoredClient & { readonly usedMs: number })[] | undefined;
  /** The clients that have dropped out of `clients`. The engine knows the contents of a bucket, and checks them. */
  readonly silentBuckets?: readonly Uint8Array[] | undefined;
  readonly silentSeed?: number | undefined;
  readonly silentClockMs?: number | undefined;
  readonly silentTickMs?: number | undefined;
}

export interface StoredExecution {
  readonly nodeId: number;
  readonly storageId: string;
  readonly boot: number;
  readonly last: number;
}

export interface StoredClient {
  readonly clientId: string;
  readonly forgottenUpTo: number;
  readonly results: readonly StoredResult[];
}

export interface StoredResult {
  readonly number: number;
  readonly smId: number;
  readonly instanceId: number;
  readonly batchIndex: number;
  /** Undefined if the result is lost. */
  readonly result: Uint8Array | undefined;
}

export interface StoredMachine {
  readonly smId: number;
  readonly state: Uint8Array;
}

/** A list that is sorted by a unique key. */
const ordered = <T, W>(element: Field<T, W>, key: (value: T) => number): Field<readonly T[], W[]> => {
  const { decode, ...rest } = list(element, 0);
  return {
    ...rest,
    decode: (wire, name) => {
      const values = decode(wire, name);
      let before = -Infinity;
      for (const value of values) {
        if (key(value) <= before) throw new WireError(`${name} are not sorted`);
        before = key(value);
      }
      return values;
    },
  };
};

const bytesIfAny: Field<Uint8Array | undefined, Uint8Array> = {
  decode: (wire, name) => (wire.length === 0 ? undefined : bytes.decode(wire, name)),
};

const execution = struct<StoredExecution, gaios.v1.ExecutionRow>({
  nodeId: node,
  storageId,
  boot,
  last: counterOrNone,
});
const result = struct<StoredResult, gaios.v1.ClientResult>({
  number: counter,
  smId: unsigned32,
  instanceId: instance,
  batchIndex: unsigned32,
  result: bytesIfAny,
});
const ofClient = {
  clientId: text,
  forgottenUpTo: counterOrNone,
  results: ordered(result, ({ number }) => number),
};
const client = struct<StoredClient, gaios.v1.ClientRow>(ofClient);
const session = struct<StoredClient & { readonly usedMs: number }, gaios.v1.ClientRow>({
  ...ofClient,
  usedMs: counterOrNone,
});
/** Not limited here, since the size of the whole state is limited when it is read. */
const machineState: Field<Uint8Array, Uint8Array> = {
  decode: (wire) => (wire.length === 0 ? NO_BYTES : wire),
};
const machine = struct<StoredMachine, gaios.v1.MachineState>({ smId: unsigned32, state: machineState });

const unlessZero = ({ decode }: Field<number, number>): Field<number | undefined, number> => ({
  decode: (wire, name) => decode(wire, name) || undefined,
});

const codec = struct<FrameworkState, gaios.v1.FrameworkState>({
  format: counter,
  instanceId: instance,
  checksum: unsigned32,
  nowMs: counterOrNone,
  configuration: bytes,
  executions: ordered(execution, ({ nodeId }) => nodeId),
  // `frameworkSteps` decodes the rows of clients and sessions.
  clients: { decode: () => [] },
  machines: ordered(machine, ({ smId }) => smId),
  hasSessions: { decode: (wire) => wire || undefined },
  sessions: { decode: () => undefined },
  silentSeed: unlessZero(unsigned32),
  silentClockMs: unlessZero(counterOrNone),
  silentTickMs: unlessZero(counterOrNone),
  silentBuckets: { decode: (wire) => (wire.length === 0 ? undefined : wire) },
});

/** The caller must sort the lists. */
export const encodeFrameworkState = (state: FrameworkState): Uint8Array => {
  const { buffer, byteOffset, byteLength } = gaios.v1.FrameworkState.encode(
    codec.encode?.(state) ?? {},
  ).finish();
  return new Uint8Array(buffer, byteOffset, byteLength);
};

/** With the maximum number of results for each client, encoding this many takes some milliseconds. */
const CLIENTS_IN_PIECE = 100;
/** With a million silent clients, so many buckets have some 200 kB. */
const BUCKETS_IN_PIECE = 32;
const NOTHING: FrameworkState = {
  format: 0,
  instanceId: 0,
  checksum: 0,
  nowMs: 0,
  configuration: NO_BYTES,
  executions: [],
  clients: [],
  machines: [],
};

/**
 * Returns the same bytes as `encodeFrameworkState`, but encodes them piece by piece on request, since there may be many
 * clients. `toRow` is applied to each client and session, and `toBucket` to each bucket of silent clients.
 */
export function* frameworkPieces(
  { clients, machines, hasSessions, sessions = [], silentBuckets = [], ...rest }: FrameworkState,
  toRow = (row: StoredClient): StoredClient => row,
  toBucket = (bucket: Uint8Array): Uint8Array => bucket,
): Generator<Uint8Array, void> {
  const { silentSeed, silentClockMs, silentTickMs, ...state } = rest;
  yield encodeFrameworkState({ ...state, clients: [], machines: [] });
  for (let at = 0; at < clients.length; at += CLIENTS_IN_PIECE)
    yield encodeFrameworkState({ ...NOTHING, clients: clients.slice(at, at + CLIENTS_IN_PIECE).map(toRow) });
  yield encodeFrameworkState({ ...NOTHING, machines, hasSessions });
  for (let at = 0; at < sessions.length; at += CLIENTS_IN_PIECE) {
    const rows = sessions.slice(at, at + CLIENTS_IN_PIECE).map((row) => ({ ...row, ...toRow(row) }));
    yield encodeFrameworkState({ ...NOTHING, sessions: rows });
  }
  if (silentBuckets.length > 0)
    yield encodeFrameworkState({ ...NOTHING, silentSeed, silentClockMs, silentTickMs });
  for (let at = 0; at < silentBuckets.length; at += BUCKETS_IN_PIECE) {
    const buckets = silentBuckets.slice(at, at + BUCKETS_IN_PIECE).map((each) => toBucket(each));
    yield encodeFrameworkState({ ...NOTHING, silentBuckets: buckets });
  }
}

function* rowsInSteps<T extends StoredClient>(
  row: Field<T, gaios.v1.ClientRow>,
  wires: readonly gaios.v1.ClientRow[],
  name: string,
): Generator<void, T[]> {
  const rows: T[] = [];
  const ids = new Set<string>();
  for (const wire of wires) {
    if (rows.length > 0 && rows.length % CLIENTS_IN_PIECE === 0) yield;
    const decoded = row.decode(wire, name);
    if (ids.has(decoded.clientId)) throw new WireError('a client is listed twice');
    ids.add(decoded.clientId);
    rows.push(decoded);
  }
  return rows;
}

/** Does the work of `decodeFrameworkState` in steps of some milliseconds. A small state takes one step. */
export function* frameworkSteps(encoded: Uint8Array): Generator<void, FrameworkState> {
  const wire = yield* parseInSteps(encoded, gaios.v1.FrameworkState, {
    fieldsMax: FRAMEWORK_FIELDS_MAX,
    fieldsInStep: CLIENTS_IN_PIECE,
  });
  const state = codec.decode(wire, 'state');
  const clients = yield* rowsInSteps(client, wire.clients, 'clients');
  const sessions = yield* rowsInSteps(session, wire.sessions, 'sessions');
  return { ...state, clients, sessions: sessions.length === 0 ? undefined : sessions };
}

/** Byte arrays in the result are views of `encoded`. @throws WireError if the state is invalid */
export const decodeFrameworkState = (encoded: Uint8Array): FrameworkState => {
  for (const steps = frameworkSteps(encoded); ;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
};
