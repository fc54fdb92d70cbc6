/** Runs the user's functions of one feed. They run only on the node that serves the watcher, and change nothing. */

import { decodeValue } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';
import type { Definition } from '../replica/definition.ts';
import { reasonOf, synchronous } from '../replica/handlers.ts';
import { mayHang } from '../determinism/hangs.ts';
import type { FeedMember } from '../replica/members.ts';
import type { Failure } from '../replica/rules.ts';
import { followLateWork } from './late-work.ts';

/** A feed without an index has all its events and watchers under this key. */
const ALL = '';
const KEYS_OF_ALL = [ALL];

/** Each method throws MACHINE_QUERY_FAILED if the user's function fails. Call them within `MachineReplica.read`. */
export class Feed {
  readonly isByPrefix: boolean;
  /** Whether watchers with the same key may get different events. */
  readonly hasFilter: boolean;
  readonly #definition: Definition;
  readonly #name: string;
  readonly #member: FeedMember;
  readonly #failed: (failure: Failure) => void;
  readonly #around: <T>(body: () => T, mayHang: boolean) => T;
  /** Those of its functions that may hang. */
  readonly #mayHang: ReadonlySet<unknown>;

  /** `around` calls each of the user's functions, and may stop it. @throws GaiosError UNKNOWN_NAME */
  constructor(
    definition: Definition,
    name: string,
    failed: (failure: Failure) => void,
    around: <T>(body: () => T, mayHang: boolean) => T = (body) => body(),
  ) {
    this.#around = around;
    this.#definition = definition;
    this.#name = name;
    this.#member = definition.member('feed', name);
    this.#failed = failed;
    this.isByPrefix = this.#member.isByPrefix;
    this.hasFilter = this.#member.filter !== undefined;
    const { by, key, filter } = this.#member;
    this.#mayHang = new Set([by, key, filter].filter((each) => each !== undefined && mayHang(each)));
  }

  /** What `key` and `filter` get to know about a watcher. */
  watcherOf(argument: Uint8Array, caller: Uint8Array | undefined): readonly unknown[] {
    const at = { caller: caller && decodeValue(caller) };
    return this.#member.schema === undefined ? [at] : [decodeValue(argument), at];
  }

  /** Its key, or its prefix. */
  keyOf(watcher: readonly unknown[]): string {
    const { key } = this.#member;
    if (key === undefined) return ALL;
    return this.#run(key, () => {
      const found = synchronous(key(...watcher));
      if (typeof found === 'string') return found;
      throw new TypeError(`\`${this.isByPrefix ? 'prefix' : 'key'}\` must return a string`);
    });
  }

  keysOf(event: unknown): readonly string[] {
    const { by } = this.#member;
    if (by === undefined) return KEYS_OF_ALL;
    return this.#run(by, () => {
      const keys: unknown[] = [synchronous(by(event)) ?? []].flat();
      if (keys.every((key) => typeof key === 'string')) return keys;
      throw new TypeError('`by` must return a string, an array of strings, or undefined');
    });
  }

  passes(event: unknown, watcher: readonly unknown[]): boolean {
    const { filter } = this.#member;
    return filter === undefined || this.#run(filter, () => Boolean(synchronous(filter(event, ...watcher))));
  }

  /** The watcher does not get the message, which may quote an event that is not meant for it. */
  #run<T>(called: object, body: () => T): T {
    const { name: className, smId } = this.#definition;
    const name = this.#name;
    try {
      return followLateWork({ member: ['feed', className, name], observer: { failed: this.#failed } }, () =>
        this.#around(body, this.#mayHang.has(called)),
      );
    } catch (cause) {
      this.#failed({ name, message: `the feed ${className}.${name} threw: ${reasonOf(cause)}`, cause });
      const detail = `the feed ${className}.${name} failed; see the node's log for the cause`;
      throw new GaiosError('MACHINE_QUERY_FAILED', detail, { facts: { smId, name }, cause });
    }
  }
}
