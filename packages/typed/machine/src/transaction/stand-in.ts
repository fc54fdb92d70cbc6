/**
 * What a handler sees of a map or a set. A proxy would not do: lodash asks Node.js whether a value is a map, and
 * `cloneDeep` makes an empty one of anything else. So this is a real map or set, whose methods all go to the draft.
 */

import { inspect } from 'node:util';
import { DRAFT, inspectDraft, type Draft, type Methods } from './draft.ts';
import { notEncodable, reasons } from './path.ts';

type Sized = Draft & { readonly size: number };
type Method = (this: unknown, ...given: unknown[]) => unknown;

/** The codec takes an object for a map or a set if its prototype has this key. */
const STAND_IN = Symbol.for('gaios.standIn');

/** The only real entry. Native code that clones or serializes a stand-in fails at it, instead of finding no entries. */
const PLACEHOLDER = Symbol('a part of the state; copy it with structuredClone');

/** Returns a function that makes the stand-in of a draft. `table` replaces those methods that this Node.js has. */
export const standIns = <D extends Sized>(
  type: MapConstructor | SetConstructor,
  table: Methods<D>,
): ((draft: D) => object) => {
  const native = type.prototype as unknown as Record<string | symbol, Method>;
  const put = native['set'] ?? native['add']!;
  const methodOf = (key: string | symbol): Method => {
    const method = table[key]!;
    return function (...given) {
      const draft = StandIn.draftOf(this);
      if (draft === undefined) return native[key]!.apply(this, given);
      draft.checkOpen();
      return method(draft, given);
    };
  };

  class StandIn extends (type as new () => object) {
    readonly #draft: D;

    constructor(draft: D) {
      super();
      this.#draft = draft;
      put.call(this, PLACEHOLDER);
    }

    static draftOf(value: unknown): D | undefined {
      return typeof value === 'object' && value !== null && #draft in value ? value.#draft : undefined;
    }

    get [DRAFT](): D | undefined {
      return StandIn.draftOf(this);
    }

    [inspect.custom](): unknown {
      return inspectDraft(this);
    }

    get size(): number {
      this.#draft.checkOpen();
      return this.#draft.size;
    }
  }

  const define = (key: string | symbol, value: unknown): unknown =>
    Object.defineProperty(StandIn.prototype, key, { value, writable: true, configurable: true });
  for (const key of Reflect.ownKeys(table)) if (key in native) define(key, methodOf(key));
  define('constructor', type);
  define(STAND_IN, true);
  return (draft) => new StandIn(draft);
};

const [mapSize, setSize] = [Map, Set].map(
  // oxlint-disable-next-line typescript/unbound-method
  ({ prototype }) => Object.getOwnPropertyDescriptor(prototype, 'size')!.get,
) as [Method, Method];

/**
 * A stand-in has no traps, so it learns only now what was done past its methods.
 * @throws GaiosError NOT_ENCODABLE
 */
export const checkStandIn = ({ visible, kind, parent, at }: Draft): void => {
  // `Reflect.ownKeys` takes three times as long.
  if (Object.getOwnPropertyNames(visible).length + Object.getOwnPropertySymbols(visible).length > 0)
    throw notEncodable(parent, at, reasons.namedProperty(kind));
  if ((kind === 'map' ? mapSize : setSize).call(visible) !== 1)
    throw notEncodable(
      parent,
      at,
      `it was changed through the prototype; call the methods of the ${kind} itself`,
    );
};
