/** The leftovers that only a node's memory shows: timers, pending requests, and tables beyond their bounds. */

import { CLIENTS_MAX } from '@gaios/core';
import { typedReplicaOf } from '@gaios/sm-base/internal';
import type { Node, NodeStatus } from 'gaios/engine';
import { contentsOf, type Held } from './contents.ts';
import type { Leftover } from './leftover.ts';

/** A timer of the simulated clock. */
export interface Timer {
  readonly callback: () => void;
}

/** The simulator's ports, and the data of machines, whose bounds are their limits. */
const FOREIGN =
  /^(Sim[A-Z]|Memory(Store|Log|Transport|Client|Network|Files)|Recorder|Process$|VirtualClock|ClockView|Addressed|UpgradableState|StateField)/;

/** The classes that may keep a timer in a quiet node, each in one field. */
const STANDING_TIMERS = new Set(
  [
    // The timer of the heap of deadlines, and what a node tells its peers.
    ['Deadlines', 'PeerLiveness', 'ClientUrls', 'Priorities'],
    // While the options name a node that is no member, it may be needed for a quorum.
    ['Admission'],
    // What an option asks for: backups, the archive, purges, `checkpointEveryMs` and `balanceMasters`.
    ['Schedule', 'LogArchiver', 'NodePurges', 'CheckpointCreation', 'Wish'],
    // For an hour after more clients have called than the `ClientTable` holds.
    ['RequestTicks'],
    // The end of a hold. Holds are judged by the status.
    ['Holds'],
    // What users have left running: connections, and the timers of machines.
    ['ClientConnection', 'Ticker', 'Stopwatch'],
  ].flat(),
);

/** A table of a quiet node has a few entries for each peer, group or machine, unless it is listed below. */
const ENTRIES_MAX = 64;

/** The bytes and texts in all entries of a table together. A few entries may be enough to hold much data. */
const BYTES_MAX = 256 * 1024;

type Bounds = Readonly<Record<string, number>>;

/** The tables that hold a state on purpose, with the bytes that the product allows for one machine. */
const BYTE_BOUNDS: Bounds = { 'InitialStates.#kept': 16 * 1024 * 1024 };

/** The tables that keep recent history, with the bounds that the product gives them. */
const boundsOf = ({ groups }: NodeStatus): Bounds => ({
  'Holdings.#sent': 256,
  'LinkLoss.#links[].silences': 100,
  // The answers that a peer has not confirmed. They stay if that peer dies before it hears them.
  'Grants.#grants[].answered': 256,
  'Replica.state.learner.checksums': 2_048,
  // It forgets what was executed only when the next proposals are chosen.
  'ChosenTimes.#marks': 1_024,
  // Its bound is a time: the steps of ten minutes. While a member is down, a long run tries a purge every 24 s.
  'PurgeMember.#steps': 256,
  // At most one for each event that is kept, and one more. A long run keeps up to 200.
  'EventTimes.#marks': 201,
  // A session stays for an hour after its client has died.
  'SessionTable.#rows': CLIENTS_MAX,
  // The most recent clients stay for good, and the others for an hour.
  'ClientTable.#rows': CLIENTS_MAX,
  'SilentClients.#buckets': 8_192,
  // At most one for each instance that had a repeat.
  'SkippedValues.#skipped': 65_536,
  'SkippedValues.#skipped[]': 65_536,
  // At most one for each instance that the log keeps, and one at each end.
  'LogSizes.#marks': Math.max(ENTRIES_MAX, ...groups.map((each) => each.chosenUpTo - each.minChosen + 3)),
});

const valueOf = (object: object, name: string): unknown =>
  Object.getOwnPropertyDescriptor(object, name)?.value;

/** An entry of the heap in which the engine keeps most of its timers. */
const isSetDeadline = (object: object): boolean =>
  'onDue' in object && (valueOf(object, 'heapIndex') as number) >= 0;

/** An entry of a table that can settle a caller's promise. Some lists keep a few that are `done`. */
const isRequest = ({ object, place }: Held): boolean =>
  place.endsWith('[]') &&
  valueOf(object, 'done') !== true &&
  ['resolve', 'reject'].some((name) => typeof valueOf(object, name) === 'function');

const codeOf = (callback: unknown): string => String(callback).replaceAll(/\s+/g, ' ').slice(0, 120);

const leftIn = (held: Held, timers: ReadonlySet<object>, bounds: Bounds): Leftover | undefined => {
  const { object, place, className, size = 0 } = held;
  const bound = bounds[place] ?? ENTRIES_MAX;
  if (size > bound) return { what: `more than ${bound} entries in the table ${place}`, detail: `${size}` };
  if (isRequest(held)) return { what: `a pending request in ${place}`, identity: object };
  const owner = isSetDeadline(object) && !['Object', 'Alarm'].includes(className) ? className : place;
  const isTimer = timers.has(object) || isSetDeadline(object);
  if (!isTimer || STANDING_TIMERS.has(owner.split('.')[0] as string)) return undefined;
  return { what: `a timer of ${owner}`, mayServeWork: true };
};

const tooManyBytes = (contents: readonly Held[]): Leftover[] => {
  const sums = new Map<string, number>();
  for (const { place, size, bytes } of contents) {
    const [table = ''] = place.split('[]');
    if (size !== undefined || table !== place) sums.set(table, (sums.get(table) ?? 0) + bytes);
  }
  return [...sums].flatMap(([table, bytes]) => {
    const bound = BYTE_BOUNDS[table] ?? BYTES_MAX;
    return bytes > bound
      ? { what: `more than ${bound} bytes in the table ${table}`, detail: `${bytes}` }
      : [];
  });
};

export const leftInMemory = (node: Node, pending: readonly Timer[]): Leftover[] => {
  const timers = new Set<object>(pending);
  const contents = contentsOf(
    node,
    (object, className) => FOREIGN.test(className) || 'callback' in object || isMachine(object),
  );
  const bounds = boundsOf(node.status());
  const held = new Set(contents.map(({ object }) => object));
  return [
    ...contents.flatMap((each) => leftIn(each, timers, bounds) ?? []),
    ...tooManyBytes(contents),
    // Such as the second of two loops, after a loop was started twice.
    ...pending
      .filter((timer) => !held.has(timer))
      .map(({ callback }) => ({ what: `a timer that no field holds: ${codeOf(callback)}` })),
  ];
};

const isMachine = (object: object): boolean => 'smId' in object && typedReplicaOf(object) !== undefined;
