/** What nodes ask of a machine: the requests of handles, and those that only nodes and operators make. */

import type {
  DeadLetter,
  DeadLettersResult,
  DeliveryEntry,
  Idempotency,
  MessageInDoubt,
  Receipt,
} from '@gaios/machine';
import type { AttemptOptions, MachineAnswer, MachineRequest } from '@gaios/machine/caller';
import type { MachineTarget, RequestKind } from '@gaios/machine/caller';
import type { SqlValue, SwitchTrial } from '@gaios/machine/internal';
import type { GaiosError } from '@gaios/sm-base';
import type { SkipChoices, SkipResult } from '../api/skip-types.ts';
import type { Listing } from '../catalog/catalog.ts';

/** The code that a running process has for one machine. */
export interface Code {
  /** The highest format of entries that it reads. */
  readonly entryFormat: number;
  /** The newest revision of the rules that it has. Gaios 0.3.0 names none. */
  readonly revision?: number;
  /** Its option `holdUpgrades`. */
  readonly holdsUpgrades: boolean;
  /** Its strict versions. */
  readonly versions: readonly VersionCode[];
}

export interface VersionCode {
  readonly version: number;
  /** The version of its class `previous`; 0 if it has none. */
  readonly previous: number;
  readonly fields: readonly string[];
  readonly commands: readonly string[];
}

/**
 * Decides about a call on the node where it has entered, and throws or rejects to refuse it. It gets the output of the
 * schema, or else why there is none.
 */
export type Guard = (argument: Uint8Array | GaiosError) => void | Promise<void>;

export interface RequestOptions extends AttemptOptions {
  readonly guard?: Guard | undefined;
}

/** The requests that have an argument for a schema. */
type CallKind = 'command' | 'view' | 'feed' | 'live';

export type CallRequest<K extends CallKind = CallKind> = MachineRequest<K> & {
  /** The argument is the output of this version's schema. If another version is in force, the reply is `early`, or the page empty. */
  readonly checkedBy?: number;
  /** With `checkedBy` and an idempotency key: that of the call before the schema. */
  readonly fingerprint?: string | undefined;
};

/** What an operator has decided about a release; see `MachineAdmin.upgrade`. */
export interface Decision {
  readonly confirm: boolean;
  readonly without: readonly number[];
}

/** What an operator wants to see of a machine. */
export type Inspection =
  | {
      readonly of: 'sql';
      readonly sql: string;
      readonly parameters: readonly SqlValue[];
      readonly limit: number;
    }
  /** The steps of the path are encoded, since a request cannot carry a `Date`. */
  | { readonly of: 'state'; readonly steps: Uint8Array; readonly limit: number }
  /** The number of groups that group 0 has registered for the keys, or 0. */
  | { readonly of: 'groups' };

interface Exchanges {
  /** Runs the schema of a call for the guard of another node. */
  check: [
    request: { readonly of: Exclude<CallKind, 'live'>; readonly name: string; readonly argument: Uint8Array },
    answer: { readonly argument: Uint8Array; readonly checkedBy: number },
  ];
  /** Whether the group has an answer to this very call. Without one, it fails until `version` is in force. */
  hasAnswer: [
    request: {
      readonly name: string;
      readonly idempotency: Idempotency;
      readonly caller: Uint8Array | undefined;
      readonly version: number;
    },
    answer: boolean,
  ];
  /** Gaios 0.2.0 does not know it, so it fails with NOT_DEPLOYED. */
  code: [request: unknown, answer: Code];
  /** Answers with the version that is in force afterwards. */
  upgrade: [request: Partial<Decision>, answer: number];
  /** Tries the migration between two classes. `isUpgraded`: the group has run it. An empty answer means that it may run. */
  tryUpgrade: [
    request: { readonly from: string; readonly to: string; readonly revision: number },
    answer: { readonly isUpgraded?: boolean; readonly error?: string },
  ];
  /** Tries the node's own release or the target, by its hash. With `skipsClass`, a machine that runs a class only says so. */
  trySwitch: [
    request: {
      readonly hash: string;
      readonly to: number;
      readonly skipsClass: boolean;
      /** Gaios 0.4.0 ignores these two, and always runs the migrations. */
      readonly skipsMigrations?: boolean;
      readonly retries?: boolean;
    },
    answer: SwitchTrial & { readonly runsClass?: 'newest' | 'older' },
  ];
  /** These two concern the whole group, so `smId` is 0. `list` also tells of the node's other groups. */
  named: [request: { readonly smName: string }, answer: number];
  list: [request: unknown, answer: Listing];
  deadLetters: [
    request: { readonly countMax: number; readonly afterId?: number },
    answer: readonly DeadLetter[],
  ];
  settleDeadLetters: [
    request: { readonly action: 'retry' | 'drop'; readonly ids: readonly number[] },
    answer: DeadLettersResult,
  ];
  /** Answers with an encoded `SqlResult`, `Excerpt` or number. */
  inspect: [request: { readonly query: Inspection }, answer: Uint8Array];
  skip: [request: { readonly choices: SkipChoices }, answer: SkipResult];
  /** Answers with the members whose calls were refused. */
  allow: [request: unknown, answer: readonly string[]];
  /** The incarnation of the group, to which a sender of messages binds its channel. */
  life: [request: unknown, answer: number];
  deliver: [
    request: {
      readonly life: number;
      readonly delivery: Omit<DeliveryEntry, 'kind'>;
      /** Between groups of one machine: the internal commands that the sender's code has. */
      readonly internals: readonly string[];
    },
    answer: Receipt,
  ];
  messagesInDoubt: [
    request: { readonly to: MachineTarget; readonly countMax: number },
    answer: readonly MessageInDoubt[],
  ];
  /** Answers whether the channel was stopped. */
  resumeMessages: [request: { readonly to: MachineTarget; readonly resends: boolean }, answer: boolean];
}

export type NodeKind = RequestKind | keyof Exchanges;

export type NodeRequest<K extends NodeKind = NodeKind> = {
  [Kind in K]: Kind extends keyof Exchanges
    ? { readonly kind: Kind } & MachineTarget & Exchanges[Kind][0]
    : MachineRequest<Kind & RequestKind>;
}[K];

export type NodeAnswer<K extends NodeKind = NodeKind> = K extends keyof Exchanges
  ? Exchanges[K][1]
  : MachineAnswer<K & RequestKind>;

/** A request to a node itself, and not to one of its machines. The services only carry it, and try it once. */
export interface PeerRequest {
  readonly kind: 'peer';
  readonly topic: string;
  readonly groupIdx: number;
  readonly body: object;
}

/** Answers the `PeerRequest`s of one topic. */
export interface PeerHandler {
  accepts(body: Readonly<Record<string, unknown>>): boolean;
  answer(body: object, timeoutMs: number): Promise<unknown>;
}

/** As `MachineService`. */
export interface NodeService {
  request<K extends NodeKind>(
    request: NodeRequest<K> & { readonly kind: K },
    options: RequestOptions,
  ): Promise<NodeAnswer<K>>;
}
