/** A node of `bench cluster` whose machine has only `execute`. */

import { serveDiscard } from './serve-discard.ts';
import { Discard } from './serve-node.ts';

serveDiscard(Discard);
