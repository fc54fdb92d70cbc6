/** Version 1, which never changes. Locks by name. Each has a line of claims in order of arrival, and the first claim holds it. */

import { Machine } from '@gaios/machine/internal';
import { reject } from '@gaios/handles/internal';
import { LOCK_SM_ID } from '../../shared/ids.ts';
import { reserve } from './capacity.ts';
import { data, duration, object, sizeOf, text, token as tokenField } from '../parts/schemas.ts';

export interface Holder<Value = unknown> {
  readonly token: bigint;
  readonly value: Value;
}

interface Claim extends Holder {
  readonly ttlMs: number;
}

interface ClaimId {
  readonly name: string;
  readonly token: bigint;
}

/** The lock has another holder, or none. */
export interface LockEvent {
  readonly name: string;
  readonly holder: Holder | undefined;
}

const claimId = object({ name: text, token: tokenField });

/** Version 1 of the locks. It only replays old data, as the base of a subclass that a newer class names as `previous` (CHANGELOG.md, "Classes of 0.2.0"). */
export class LockMachine extends Machine<LockEvent> {
  static readonly smId: number = LOCK_SM_ID;
  static readonly smName: string = 'locks';
  state = { lastToken: 0n, lines: new Map<string, Map<bigint, Claim>>(), usage: { count: 0, bytes: 0 } };

  acquire = this.command(
    object({ name: text, ttlMs: duration(1), value: data }),
    ({ name, ttlMs, value }, at) => {
      if (!reserve(this.state.usage, 1, sizeOf([name, value]))) return reject('FULL');
      // With the time in it, a token is also higher than those of a history that a restore has lost.
      const [next, byTime] = [this.state.lastToken + 1n, BigInt(at.nowMs) * 1000n];
      const token = (this.state.lastToken = next > byTime ? next : byTime);
      const line = this.state.lines.get(name) ?? new Map<bigint, Claim>();
      this.state.lines.set(name, line.set(token, { token, value, ttlMs }));
      this.expire.set(String(token), at.nowMs + ttlMs, { name, token });
      if (line.size === 1) this.emit({ name, holder: this.#holder(name) });
      return { token, isHolder: line.size === 1 };
    },
  );

  /** Starts the time to live of a holder or waiter again. */
  renew = this.command(claimId, ({ name, token }, at) => {
    const claim = this.state.lines.get(name)?.get(token);
    if (claim === undefined) return 'gone';
    this.expire.set(String(token), at.nowMs + claim.ttlMs, { name, token });
    return this.#holder(name)?.token === token ? 'holder' : 'waiter';
  });

  release = this.command(claimId, (id) => this.#remove(id));

  holder = this.view(object({ name: text }), ({ name }, { cursor }) => ({
    holder: this.#holder(name),
    cursor,
  }));

  expire = this.timer<ClaimId>((id) => void this.#remove(id));

  #holder(name: string): Holder | undefined {
    const [first] = this.state.lines.get(name)?.values() ?? [];
    return first && { token: first.token, value: first.value };
  }

  #remove({ name, token }: ClaimId): boolean {
    const line = this.state.lines.get(name);
    const claim = line?.get(token);
    if (line === undefined || claim === undefined) return false;
    const wasHolder = this.#holder(name)?.token === token;
    line.delete(token);
    if (line.size === 0) this.state.lines.delete(name);
    reserve(this.state.usage, -1, -sizeOf([name, claim.value]));
    this.expire.cancel(String(token));
    if (wasHolder) this.emit({ name, holder: this.#holder(name) });
    return true;
  }
}
