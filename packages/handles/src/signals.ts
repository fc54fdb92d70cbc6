/**
 * Lets any number of calls and watchers share the user's AbortSignal through one listener. Node warns of a leak from the
 * eleventh listener on, and takes linear time to add one. `AbortSignal.any` leaks on a signal that lives long.
 */

type Follower = Pick<AbortController, 'abort'>;

interface Followers {
  readonly controllers: Set<Follower>;
  readonly abort: () => void;
}

export class Signals {
  readonly #followers = new WeakMap<AbortSignal, Followers>();

  /** Aborts `controller` when `signal` aborts. Returns a function that ends this. */
  follow(signal: AbortSignal, controller: Follower): () => void {
    if (signal.aborted) controller.abort(signal.reason);
    const { controllers, abort } = this.#followers.get(signal) ?? this.#listen(signal);
    controllers.add(controller);
    return () => {
      if (!controllers.delete(controller) || controllers.size > 0) return;
      this.#followers.delete(signal);
      signal.removeEventListener('abort', abort);
    };
  }

  #listen(signal: AbortSignal): Followers {
    const controllers = new Set<Follower>();
    const abort = (): void => {
      // The last first: the end of a call makes room for later ones, which must not be sent any more.
      for (const controller of [...controllers].toReversed()) controller.abort(signal.reason);
    };
    const followers = { controllers, abort };
    this.#followers.set(signal, followers);
    signal.addEventListener('abort', abort);
    return followers;
  }
}
