/** A store for express-session. A session ends at its cookie's date, even if the cluster is down at that time. */

import { callbackify } from 'node:util';
import { ReplicatedMap, type Caller } from '@gaios/recipes';
import { Store, type SessionData } from 'express-session';

type Callback<T = void> = (error: unknown, result?: T) => void;

const DAY_MS = 86_400_000;

const keyOf = (id: string): string => `session/${id}`;
/** A cookie without a date lasts until the browser closes, which the server never learns. */
const dateOf = ({ cookie }: SessionData): Date => new Date(cookie.expires ?? Date.now() + DAY_MS);
const answer = <T>(callback: Callback<T> | undefined, work: () => Promise<T>): void =>
  callbackify(work)(callback ?? ((error: unknown) => error && console.error(error)));

export class SessionStore extends Store {
  readonly #map: ReplicatedMap<string>;

  constructor(caller: Caller) {
    super();
    this.#map = new ReplicatedMap(caller);
  }

  get(id: string, callback: Callback<SessionData | null>): void {
    answer(callback, async () => {
      const entry = await this.#map.get(keyOf(id));
      return entry === undefined ? null : (JSON.parse(entry.value) as SessionData);
    });
  }

  set(id: string, session: SessionData, callback?: Callback): void {
    answer(callback, async () => {
      await this.#map.set(keyOf(id), JSON.stringify(session), { expiresAt: dateOf(session) });
    });
  }

  /** Sends no value, so it cannot undo another request's change or logout. */
  override touch(id: string, session: SessionData, callback?: Callback): void {
    answer(callback, async () => {
      await this.#map.setExpiry(keyOf(id), { expiresAt: dateOf(session) });
    });
  }

  destroy(id: string, callback?: Callback): void {
    answer(callback, async () => {
      await this.#map.delete(keyOf(id));
    });
  }
}
