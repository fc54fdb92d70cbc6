/**
 * What a handle asks of a node, and what it gets back. Both are plain data with users' values already encoded, so the
 * same handle works in the node's own process and over a network.
 *
 * A request has two forms on the wire, and the last release speaks both. So neither can go while it may be a peer or a client.
 * - From a client it is a protobuf message (proto/src/client-calls.ts). That form has no place for what only a node may
 *   claim, such as the caller.
 * - Between nodes it is this data itself as CBOR (packages/services/src/machines/forward-codec.ts). A new field or kind that
 *   only nodes use needs no codec.
 */

import type { SlotPlace } from '@gaios/sm-base';
import type { Conditions } from '@gaios/sm-base/internal';

export interface MachineTarget {
  readonly groupIdx: number;
  readonly smId: number;
}

export interface SessionId {
  /** The history of the group in which the session was opened. */
  readonly gid: number;
  /** The nonce of the entry that opened it, as 32 hex digits. */
  readonly id: string;
}

/** The place of a command in its session. */
export interface Sequence {
  readonly session: SessionId;
  /** From 1. */
  readonly number: number;
  /** The lowest number whose reply the caller still awaits; less than the window below `number`. */
  readonly floor: number;
}

/** So many commands of a session may always be under way. Format 1 of the entries allows no more. */
export const SESSION_WINDOW = 64;

/**
 * A wide session may have this many under way. Beyond `SESSION_WINDOW`, a command waits while the arguments under way, or the
 * replies that the machine keeps for the session, exceed `WIDE_WINDOW_BYTES`. For a machine on bytes, the caller estimates those replies.
 */
export const WIDE_WINDOW = 1_024;
export const WIDE_WINDOW_BYTES = 4 * 1024 * 1024;

const isPositive = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) > 0;

export const isSessionId = (id: unknown): id is string => typeof id === 'string' && id.length === 32;

/** Whether these are the fields of a `Sequence` whose number lies within the window. */
export const isSequence = (
  session: unknown,
  number: unknown,
  floor: unknown,
  window = WIDE_WINDOW,
): boolean =>
  isSessionId(session) &&
  isPositive(number) &&
  isPositive(floor) &&
  floor <= number &&
  number - floor < window;

export interface OpenedSession extends SessionId {
  /** It may use `WIDE_WINDOW`. */
  readonly isWide?: boolean;
}

/**
 * These five are recorded in the session, and a repeat gets them again:
 * - `result`: `value` is what the handler returned.
 * - `rejected`: `value` is `[code, details]`.
 * - `lost`: the handler ran, but what it returned cannot be encoded. `value` is `[error code, path]`. After a purge
 *   it is `['PURGED']`, followed by the code if the reply was a rejection. It is `['FORGOTTEN']` if no replica
 *   of a machine on bytes has the result.
 * - `backlog-full`: the handler did not run, or was undone.
 * - `failed`: the handler of a strict machine failed and was undone, or the idempotency key was refused. `value` is
 *   `[error code, name of the member]`.
 *
 * With the others, this copy of the command changed nothing:
 * - `early`: an earlier command of the session is missing, or the entry was made for another version of the class. The
 *   command must be checked and sent again.
 * - `stale`: the number is below the session's floor.
 * - `expired`: the session has ended.
 * - `undecodable`: the bytes are no entry.
 * - `moved`: the call names a place that is over. No copy of it has run, or ever will.
 *
 * Only a view with `openSlots` gets `scanned`. Its `value` is `[[slot, encoded result], …]`, and has at least the view's own slot.
 */
export type ReplyStatus =
  | 'result'
  | 'rejected'
  | 'lost'
  | 'backlog-full'
  | 'failed'
  | 'early'
  | 'stale'
  | 'expired'
  | 'undecodable'
  | 'moved'
  | 'scanned';

/** A place in the log of a group. */
export interface LogPosition {
  readonly gid: number;
  readonly instanceId: number;
}

interface Positioned {
  /** The answer shows nothing that came later. */
  readonly position?: LogPosition | undefined;
}

/**
 * Lets any replica answer a view once it has reached this position. One with another history id reads linearizably.
 * history id 0 fits all.
 */
export interface Nearby extends LogPosition {
  /** As in `bounded(ms)`. Infinity: the state may be of any age. */
  readonly staleMs: number;
}

export interface Reply extends Positioned {
  readonly status: ReplyStatus;
  readonly value: Uint8Array;
  /** With `failed`: why, if the node that answers has run the handler itself. It is never stored, and clients do not get it. */
  readonly cause?: FailureCause;
  /** For an entry with several commands: the reply of each. */
  readonly replies?: readonly Reply[];
  /** Only of a live view, and only within a node: this run has not read its caller. */
  readonly isPublic?: true;
}

export interface FailureCause {
  readonly message: string;
  readonly stack: string;
}

export interface MemberDescription {
  readonly name: string;
  readonly kind: 'command' | 'view' | 'feed';
  readonly takesArgument: boolean;
  /** It has a key function. The protocol of clients leaves this out. */
  readonly derivesKey?: true;
}

export interface EventPage extends Positioned {
  /** In order. There may be none, above all if nothing has happened for `EVENTS_WAIT_MS`. */
  readonly events: readonly Uint8Array[];
  /** Only of a feed: the number of each event. Without it, the events are consecutive up to the cursor. */
  readonly numbers?: readonly number[];
  /** Where to go on. In a feed, it may lie behind further events that have not passed. */
  readonly cursor: string;
}

/** ASCII, so that a key is the same in a header of HTTP and in a handle. */
export const whyNoIdempotencyKey = (key: unknown): string | undefined =>
  typeof key === 'string' && /^[ -~]{1,255}$/.test(key)
    ? undefined
    : 'an idempotency key must be a string of 1 to 255 printable ASCII characters, such as a UUID';

/** A node keeps the argument of a feed or a live view for as long as it is watched. */
export const FEED_ARGUMENT_BYTES_MAX = 4_096;

/** How long a node waits for an event before it makes sure that it is not cut off, and answers with none. */
export const EVENTS_WAIT_MS = 1_500;

/** How long a node waits for a live view to change before it answers without a result. */
export const LIVE_WAIT_MS = 5_000;

/** How long a node may hold a request that has `after`, on top of its timeout. */
export const waitMsOf = ({ kind }: { readonly kind: string }): number =>
  kind === 'live' ? LIVE_WAIT_MS : EVENTS_WAIT_MS;

export interface LiveAnswer extends Positioned {
  /** For the next request. With a reply, it is a hash of that reply alone. */
  readonly cursor: string;
  /** Absent if there is no other result yet. */
  readonly reply?: Reply | undefined;
}

/** Where a call goes. */
export interface Routed {
  readonly groupIdx: number;
  /** Only to be observed, and so it may be cut short or missing. */
  readonly key?: string | undefined;
}

/** The node where a request enters sets these. The protocol of clients has no place for them. */
export interface Origin {
  /** The encoded `Caller`. */
  readonly caller?: Uint8Array | undefined;
  /** The subject to whom the session belongs. A node's own sessions have none, whichever callers it acts for. */
  readonly owner?: string | undefined;
  /** The request may reach a state machine on bytes: it is a node's own, or `clients.expose` has the machine. */
  readonly reachesBytes?: true;
  /**
   * Names the client or the other node that has sent the request, so that callers take turns and each keeps its order.
   * Absent for the node's own handles, and over HTTP.
   */
  readonly lane?: string | undefined;
  /** The option `lane` of one of the node's own handles. A client's lanes have connections of their own instead. */
  readonly ownLane?: string | undefined;
}

/** What a command or view tells the node that serves it, only to be observed. It never enters the log. */
interface Observed {
  /** The key of the handle. */
  readonly key?: string | undefined;
  /** The caller's span, as in W3C Trace Context. */
  readonly traceparent?: string | undefined;
}

interface Exchanges {
  describe: [request: unknown, answer: readonly MemberDescription[]];
  open: [request: unknown, answer: OpenedSession];
  close: [request: { readonly session: SessionId }, answer: undefined];
  /** Without `sequence` and `requestId`, each copy is executed. */
  command: [
    request: Observed &
      Conditions & {
        readonly name: string;
        readonly argument: Uint8Array;
        readonly sequence: Sequence | undefined;
        readonly idempotencyKey?: string | undefined;
        /**
         * Only for a machine on bytes: the version that must be in force. Above 1, the command travels under a kind of its
         * own on both wires.
         */
        readonly minVersion?: number | undefined;
        /** Only for a machine on bytes: the slot of its key, and the epoch in which the group must own that. */
        readonly place?: SlotPlace | undefined;
        /** A performer waits for it, so it must not wait for room in the outbox. Clients cannot set this. */
        readonly isOfPerformer?: boolean;
        /** It comes from an urgent handle, and goes first under overload. */
        readonly isUrgent?: true | undefined;
        /** Its caller has a signal and has named no timeout, so it may wait for much less than the attempt's time. */
        readonly mayLeave?: true | undefined;
      },
    answer: Reply,
  ];
  view: [
    request: Observed & {
      readonly name: string;
      readonly argument: Uint8Array;
      /** How many nodes have fallen silent while they had this call. Callers over HTTP do not say. */
      readonly silences?: number | undefined;
      /** Without it, the view is linearizable. */
      readonly nearby?: Nearby | undefined;
      readonly place?: SlotPlace | undefined;
      /** Only of a scan: a bit for each slot from that of `place` on. The group may also answer for those that it owns. */
      readonly openSlots?: Uint8Array | undefined;
      /** It comes from an urgent handle, and goes first under overload. */
      readonly isUrgent?: true | undefined;
    },
    answer: Reply,
  ];
  /** Without `after`, the answer is the present cursor, and comes without a wait. */
  events: [
    request: {
      readonly after: string | undefined;
      /** The node asks for itself, and so gets all events even of a class with feeds. Clients cannot set this. */
      readonly isOfNode?: boolean;
    },
    answer: EventPage,
  ];
  /** As `events`, for those that pass a feed. */
  feed: [
    request: { readonly name: string; readonly argument: Uint8Array; readonly after: string | undefined },
    answer: EventPage,
  ];
  /** Answers with a result of a view that differs from the one that `after` names. If that is empty, any result does. */
  live: [
    request: {
      readonly name: string;
      readonly argument: Uint8Array;
      readonly after: string;
      /** How many nodes have fallen silent while they had this watcher, since its last result. */
      readonly silences: number;
      readonly place?: SlotPlace | undefined;
    },
    answer: LiveAnswer,
  ];
  /**
   * Answers with the number of groups that the machine's keys are spread over. Any group knows a class's `static groups`.
   * For other classes, group 0 registers the first number that it is told.
   */
  groups: [request: { readonly groups: number }, answer: number];
  /** Answers with the `state` and `epoch` of a slot in this group, linearizably, or else with its likely owner as `peer`. */
  locate: [request: { readonly slot: number }, answer: Reply];
  /** Finds the group for a call whose member derives its key. It goes to group 0, and executes nothing. */
  route: [
    request: {
      readonly of: MemberDescription['kind'];
      readonly name: string;
      readonly argument: Uint8Array;
      readonly idempotencyKey?: string | undefined;
    },
    answer: Routed,
  ];
}

export type RequestKind = keyof Exchanges;
export type MachineRequest<K extends RequestKind = RequestKind> = {
  [Kind in K]: { readonly kind: Kind } & MachineTarget & Origin & Exchanges[Kind][0];
}[K];
export type MachineAnswer<K extends RequestKind = RequestKind> = Exchanges[K][1];

/**
 * On both wires, a command with an idempotency key travels under a kind of its own. The last release sends and expects that.
 */
export const isKeyed = <
  Request extends { readonly kind: string; readonly idempotencyKey?: string | undefined },
>(
  request: Request,
): request is Request & { readonly kind: 'command'; readonly idempotencyKey: string } =>
  request.kind === 'command' && request.idempotencyKey !== undefined;

export interface AttemptOptions {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

export interface MachineService {
  /**
   * Makes one attempt, and settles when `signal` aborts or `timeoutMs` have passed, at the latest. For `events`, `feed`
   * and `live`, `waitMsOf` comes on top. Requests that are made one after the other should reach the log in that order.
   *
   * Never throws. Rejects with a `GaiosError` whose `outcome` is `not-executed` only if this copy never will be. A
   * command whose signal aborts is dropped, unless it has entered the log.
   */
  request<K extends RequestKind>(
    request: MachineRequest<K> & { readonly kind: K },
    options: AttemptOptions,
  ): Promise<MachineAnswer<K>>;
}
