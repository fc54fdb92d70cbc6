/** The checkpoints of a group that somebody is reading. The store does not remove them before they are released. */

interface Held<C> {
  readonly checkpoint: C;
  release(): void;
}

export class Pins<C extends { readonly id: string }> {
  /** Only those that are held: a group goes on making new checkpoints for as long as the process runs. */
  readonly #held = new Set<Held<C>>();

  get size(): number {
    return this.#held.size;
  }

  has(id: string): boolean {
    return [...this.#held].some(({ checkpoint }) => checkpoint.id === id);
  }

  /** `released` is called once. */
  add(checkpoint: C, released: () => void): Held<C> {
    const release = (): void => {
      if (this.#held.delete(pin)) released();
    };
    const pin: Held<C> = { checkpoint, release };
    this.#held.add(pin);
    return pin;
  }
}
