/** A store for express-session. A session ends at its date, even if the cluster is down at that time. */

import { callbackify } from 'node:util';
import { ReplicatedMap, type Caller, type MapEntry } from '@gaios/recipes';
import { Store, type SessionData } from 'express-session';

type Callback<T = void> = (error: unknown, result?: T) => void;

const PREFIX = 'session/';
const DAY_MS = 86_400_000;

/**
 * When a session ends. Its age counts from now, since `cookie.expires` may have passed during a slow request.
 * A cookie without a date lasts until the browser closes, which the server never learns, so its session gets a day.
 */
const dateOf = ({ cookie }: Partial<SessionData>): Date => {
  if (typeof cookie?.originalMaxAge === 'number') return new Date(Date.now() + cookie.originalMaxAge);
  return new Date(cookie?.expires || Date.now() + DAY_MS);
};
const idOf = ({ key }: MapEntry): string => key.slice(PREFIX.length);
const answer = <T>(callback: Callback<T> | undefined, work: () => Promise<T>): void =>
  callbackify(work)(callback ?? ((error: unknown) => error && console.error(error)));

export class SessionStore extends Store {
  readonly #map: ReplicatedMap<string>;
  /** The id under which a session object was loaded or saved. Saving that object again must not undo a logout. */
  readonly #storedIds = new WeakMap<SessionData, string | undefined>();

  constructor(caller: Caller) {
    super();
    this.#map = new ReplicatedMap(caller);
  }

  get(id: string, callback: Callback<SessionData | null>): void {
    answer(callback, async () => {
      const entry = await this.#map.get(PREFIX + id);
      return entry === undefined ? null : this.#parse(entry);
    });
  }

  /** express-session calls this to copy the result of `get` into `request.session`, which it saves later. */
  override createSession(
    ...[request, loaded]: Parameters<Store['createSession']>
  ): ReturnType<Store['createSession']> {
    const session = super.createSession(request, loaded);
    this.#storedIds.set(session, this.#storedIds.get(loaded));
    return session;
  }

  set(id: string, session: SessionData, callback?: Callback): void {
    answer(callback, async () => {
      const key = PREFIX + id;
      const value = JSON.stringify(session);
      const expiresAt = dateOf(session);
      if (this.#storedIds.get(session) === id) {
        // Neither call brings back a key that is gone: with `keepExpiry`, only a new key gets the date in the past.
        await Promise.all([
          this.#map.set(key, value, { keepExpiry: true, expiresAt: new Date(0) }),
          this.#map.setExpiry(key, { expiresAt }),
        ]);
      } else {
        await this.#map.set(key, value, { expiresAt });
        this.#storedIds.set(session, id);
      }
    });
  }

  /** Sends no value, so it cannot undo another request's change or logout. */
  override touch(id: string, session: SessionData, callback?: Callback): void {
    answer(callback, async () => {
      await this.#map.setExpiry(PREFIX + id, { expiresAt: dateOf(session) });
    });
  }

  destroy(id: string, callback?: Callback): void {
    answer(callback, async () => {
      await this.#map.delete(PREFIX + id);
    });
  }

  /** Each session has its `id`, which `destroy` takes. */
  override all(callback: Callback<(SessionData & { id: string })[]>): void {
    answer(callback, async () => {
      const entries = await this.#entries();
      return entries.map((entry) => Object.assign(this.#parse(entry), { id: idOf(entry) }));
    });
  }

  override length(callback: Callback<number>): void {
    answer(callback, async () => (await this.#entries()).length);
  }

  override clear(callback?: Callback): void {
    answer(callback, async () => {
      await this.#map.deletePrefix(PREFIX);
    });
  }

  #parse(entry: MapEntry<string>): SessionData {
    const session = JSON.parse(entry.value) as SessionData;
    // `touch` renews the key's date, but not the date in the value.
    if (session.cookie?.expires && entry.expiresAt) session.cookie.expires = new Date(entry.expiresAt);
    this.#storedIds.set(session, idOf(entry));
    return session;
  }

  async #entries(): Promise<MapEntry<string>[]> {
    const entries: MapEntry<string>[] = [];
    for (;;) {
      const page = await this.#map.range(PREFIX, { after: entries.at(-1)?.key });
      entries.push(...page.entries);
      if (!page.hasMore) return entries;
    }
  }
}
