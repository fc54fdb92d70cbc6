/** The keys of a map that live as long as this client. If its lease has run out while it was cut off, it sets them again. */

import { isRejection, type MachineCallOptions } from '@gaios/handles/internal';
import type { MapMachine } from '../machines/map-machine.ts';
import { failure, ignore, Interrupted, unlessFull } from './link/errors.ts';
import { Revoked } from './link/lease.ts';
import type { Link } from './link/link.ts';
import type { Ticket } from './link/ticket.ts';

/** One call that sets a key. */
interface Kept {
  readonly key: string;
  value: unknown;
  readonly ttlMs: number;
  ticket: Ticket;
  /** False once this client has changed the key in another way. */
  isWanted: boolean;
}

const all = new WeakMap<object, EphemeralKeys>();

export const ephemeralKeysOf = (link: Link<MapMachine>): EphemeralKeys => {
  if (!all.has(link)) all.set(link, new EphemeralKeys(link));
  return all.get(link) as EphemeralKeys;
};

export class EphemeralKeys {
  readonly #link: Link<MapMachine>;
  /** By key, in call order. There are several while it is unknown which of them the machine has. */
  readonly #kept = new Map<string, Kept[]>();

  constructor(link: Link<MapMachine>) {
    this.#link = link;
  }

  /** Resolves with the new version; undefined if the key does not have `ifVersion`. */
  async set(
    {
      key,
      value,
      ttlMs,
      ifVersion,
    }: { key: string; value: unknown; ttlMs: number; ifVersion: number | undefined },
    options: MachineCallOptions,
  ): Promise<number | undefined> {
    const kept: Kept = { key, value, ttlMs, ticket: this.#link.ticket(ttlMs), isWanted: true };
    this.#kept.set(key, [...(this.#kept.get(key) ?? []), kept]);
    for (; ; kept.ticket = this.#link.ticket(ttlMs)) {
      try {
        const sending = this.#send(kept, ifVersion, options);
        kept.value = copyOf(kept.value);
        return await sending;
      } catch (error) {
        const isLatest = kept.isWanted && this.#kept.get(key)?.at(-1) === kept;
        if (error instanceof Interrupted && isLatest) continue;
        if (!kept.ticket.mayExist || error instanceof Interrupted) this.#drop(kept);
        else kept.ticket.onEnd = () => this.#drop(kept);
        throw error instanceof Interrupted
          ? failure('UNAVAILABLE', 'the lease of this client had run out')
          : error;
      }
    }
  }

  /** This client is about to set or delete the key, which must therefore not come back. */
  disown(key: string): void {
    for (const kept of this.#kept.get(key) ?? []) kept.isWanted = false;
  }

  disownPrefix(prefix: string): void {
    for (const key of this.#kept.keys()) if (key.startsWith(prefix)) this.disown(key);
  }

  async #send(
    kept: Kept,
    ifVersion: number | undefined,
    options?: MachineCallOptions,
  ): Promise<number | undefined> {
    const { key, value, ticket } = kept;
    const result = await ticket.send((fields) =>
      this.#link.machine.setEphemeral({ key, value, ifVersion, ...fields }, options),
    );
    if (isRejection(result) && result.code === 'VERSION_DIFFERS') {
      this.#drop(kept);
      return undefined;
    }
    const { version } = unlessFull(result);
    const calls = this.#kept.get(key) ?? [];
    for (const replaced of calls.slice(0, Math.max(0, calls.indexOf(kept)))) this.#drop(replaced);
    ticket.onEnd = (why) => this.#ended(kept, why);
    if (ticket.ending !== undefined) this.#ended(kept, ticket.ending);
    return version;
  }

  #ended(kept: Kept, why: Error): void {
    if (why instanceof Interrupted && !(why instanceof Revoked) && kept.isWanted)
      this.#restore(kept).catch(ignore);
    else this.#drop(kept);
  }

  /** Only if the key does not exist, since somebody else may have set it meanwhile. */
  #restore(kept: Kept): Promise<void> {
    return this.#link.wait({}, async (wait) => {
      for (;;) {
        await wait.race(kept.ticket.leave());
        kept.ticket = this.#link.ticket(kept.ttlMs);
        try {
          return void (await wait.retry(async () =>
            kept.isWanted ? this.#send(kept, 0) : this.#drop(kept),
          ));
        } catch (error) {
          if (!(error instanceof Interrupted)) return this.#drop(kept);
        }
      }
    });
  }

  #drop(kept: Kept): void {
    const others = (this.#kept.get(kept.key) ?? []).filter((each) => each !== kept);
    if (others.length === 0) this.#kept.delete(kept.key);
    else this.#kept.set(kept.key, others);
    kept.isWanted = false;
    kept.ticket.forget();
  }
}

/** The caller may change its object. What cannot be copied cannot be stored either, and its call says why. */
const copyOf = (value: unknown): unknown => {
  try {
    return structuredClone(value);
  } catch {
    return value;
  }
};
