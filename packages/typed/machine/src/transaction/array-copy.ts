/**
 * In place of the draft of an array, a real array that the commit writes back. lodash calls the native `splice` once for
 * each element that it removes, and on a proxy that moves all later elements through the traps. A copy costs as much as the
 * array is long, so a handler gets one only after a draft has turned out to be slower.
 */

import type { Adopt, Change, Scope } from './draft.ts';
import { checkCount, notEncodable, reasons, type PathNode } from './path.ts';

export class ArrayCopy implements Change, PathNode {
  readonly kind = 'array';
  readonly base: unknown[];
  readonly visible: unknown[] = [];
  readonly parent: PathNode | undefined;
  readonly at: unknown;
  readonly #scope: Scope;
  readonly #adopted: unknown[] = [];

  constructor(scope: Scope, base: object, parent: PathNode | undefined, at: unknown) {
    this.#scope = scope;
    this.base = base as unknown[];
    this.parent = parent;
    this.at = at;
  }

  fill(): void {
    if (!Object.isExtensible(this.base)) this.#scope.restart({ kind: 'frozen' });
    this.base.forEach((stored, index) => this.visible.push(this.#scope.show(stored, this, index)));
  }

  prepare(adopt: Adopt): void {
    const { visible } = this;
    checkCount(this, visible.length);
    for (let index = 0; index < visible.length; index++) {
      if (!(index in visible)) throw notEncodable(this, index, reasons.hole);
      this.#adopted.push(adopt(this.#scope.store(visible[index]), this, index));
    }
    if (Reflect.ownKeys(visible).length > visible.length + 1)
      throw notEncodable(this.parent, this.at, reasons.namedProperty('array'));
  }

  /** All elements are adopted. */
  hashRest(): void {}

  apply(): void {
    this.#adopted.forEach((stored, index) => (this.base[index] = stored));
    this.base.length = this.#adopted.length;
  }
}
