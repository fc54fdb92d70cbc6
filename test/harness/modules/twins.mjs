/** A mistake: two machines have the same id. */

import { Counter } from './counter.mjs';

export class One extends Counter {}
export class Other extends Counter {}
