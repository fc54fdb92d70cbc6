/** Where in the state a value lies, and the errors that say so. A path is put into words only when it is needed. */

import { ENTRIES_MAX, pathOf, stepOf, type Container } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';

/** A container, and the way by which the handler first came to it. The root has no parent. */
export interface PathNode {
  readonly kind: Container;
  readonly parent: PathNode | undefined;
  /** In the parent: the key, the position in an array or a set, or a `KeyPosition`. */
  readonly at: unknown;
}

/** Stands for a key of a map, as opposed to the value under it. */
export class KeyPosition {
  readonly index: number;

  constructor(index: number) {
    this.index = index;
  }
}

const stepInto = ([kind, at]: readonly [Container, unknown]): string => {
  if (kind !== 'map') return typeof at === 'number' ? stepOf(kind, at, at) : stepOf('object', 0, at);
  if (typeof at === 'string' || typeof at === 'number') return stepOf(kind, 1, at);
  // Finding the position of any other key would take as long as the map is large.
  return at instanceof KeyPosition ? stepOf(kind, 2 * at.index, undefined) : '.get(…)';
};

export const pathTo = (parent: PathNode | undefined, at: unknown): string => {
  const steps: [Container, unknown][] = [];
  for (let node = parent, key = at; node !== undefined; key = node.at, node = node.parent)
    steps.push([node.kind, key]);
  return pathOf('state', steps.toReversed(), stepInto);
};

export const notEncodable = (parent: PathNode | undefined, at: unknown, reason: string): GaiosError => {
  const path = pathTo(parent, at);
  return new GaiosError('NOT_ENCODABLE', `${path} cannot be encoded: ${reason}`, { facts: { path } });
};

/** @throws GaiosError VALUE_TOO_LARGE */
export const checkCount = (node: PathNode, count: number): void => {
  if (count <= ENTRIES_MAX) return;
  const path = pathTo(node.parent, node.at);
  throw new GaiosError('VALUE_TOO_LARGE', `${path} is too large: the limit is ${ENTRIES_MAX} entries`, {
    facts: { path, limit: ENTRIES_MAX },
  });
};

/** The reasons that both drafts and new objects are refused for. */
export const reasons = {
  hole: 'the array has a hole; fill it, or use a Map',
  symbolKey: 'its key is a symbol; use a string',
  namedProperty: (kind: Container): string =>
    kind === 'array'
      ? 'it is an array with named properties; copy it with [...array], or use an object'
      : `it is a ${kind} with properties; use its methods to add entries`,
} as const;
