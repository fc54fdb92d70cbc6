/** The random numbers from which a world is drawn. */

import { SeededRandom } from '@gaios/testkit-base';

export const rounded = (value: number): number => Number(value.toPrecision(2));

export class Dice extends SeededRandom {
  /** Log-uniform, with two significant digits. */
  scale(from: number, to: number): number {
    return rounded(from * (to / from) ** this.next());
  }

  count(from: number, to: number): number {
    return Math.round(this.scale(from, to));
  }
}
