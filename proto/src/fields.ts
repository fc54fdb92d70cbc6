/**
 * The types of message fields: how they are encoded, and which values are valid. `decode` refuses values that no
 * correct node would send. A field without `encode` is passed to the generated code as it is.
 */

import { isBallot, plainInteger } from '@gaios/core';
import { InvariantViolation, NO_BYTES } from '@gaios/sm-base';
import { DURATION_MS_MAX, GROUP_MAX, INSTANCE_MAX, NODE_MAX, U32_MAX, VALUE_BYTES_MAX } from './limits.ts';
import { WireError } from './wire-error.ts';

/** `T` is the type in our messages, `W` that in the generated code. `name` is used in errors. */
export interface Field<T, W> {
  readonly decode: (wire: W, name: string) => T;
  readonly encode?: (value: T) => W;
}

/** A field whose type in our messages differs from that in the generated code. */
export type Converted<T, W> = Required<Field<T, W>>;

const integer = (min: number, max: number): Field<number, number> => ({
  decode: (wire, name) => {
    // Number.isSafeInteger also takes -0, which would make equal states unequal.
    if (!Number.isSafeInteger(wire) || wire < min || wire > max || Object.is(wire, -0)) {
      throw new WireError(`${name} ${wire} is not an integer from ${min} to ${max}`);
    }
    return plainInteger(wire);
  },
});

/** An optional number: 0 on the wire, and undefined in our messages, if the sender has none or does not know the field. */
const ifAny = ({ decode }: Field<number, number>): Field<number | undefined, number> => ({
  decode: (wire, name) => (wire === 0 ? undefined : decode(wire, name)),
  encode: (value) => value ?? 0,
});

export const instance = integer(1, INSTANCE_MAX);
/** 0 stands for none. */
export const instanceOrNone = integer(0, INSTANCE_MAX);
export const node = integer(1, NODE_MAX);
export const nodeOrNone = integer(0, NODE_MAX);
export const nodeIfAny = ifAny(node);
export const group = integer(0, GROUP_MAX);
/** 0 until the sender has concluded instance 1. */
export const gid = integer(0, Number.MAX_SAFE_INTEGER);
export const boot = integer(1, U32_MAX);
export const unsigned32 = integer(0, U32_MAX);
/** Counts from 1. `counterOrNone` is 0 before the first. */
export const counter = integer(1, Number.MAX_SAFE_INTEGER);
export const counterOrNone = integer(0, Number.MAX_SAFE_INTEGER);
export const counterIfAny = ifAny(counter);

export const ballot: Field<number, number> = {
  decode: (wire, name) => {
    if (!isBallot(wire)) throw new WireError(`${name} ${wire} is not a ballot`);
    return plainInteger(wire);
  },
};

export const ballotIfAny = ifAny(ballot);

export const ballotOrNone: Field<number, number> = {
  decode: (wire, name) => (Object.is(wire, 0) ? 0 : ballot.decode(wire, name)),
};

/** From 0 to one day, since no support is granted for longer. */
export const duration: Field<number, number> = {
  decode: (wire, name) => {
    if (!(wire >= 0 && wire <= DURATION_MS_MAX) || Object.is(wire, -0)) {
      throw new WireError(`${name} ${wire} is not a valid duration`);
    }
    return wire;
  },
};

export const flag: Field<boolean, boolean> = { decode: (wire) => wire };

/** False on the wire, and undefined in our messages, if it is not set. */
export const flagIfSet: Field<true | undefined, boolean> = {
  decode: (wire) => wire || undefined,
  encode: (value) => value === true,
};

/** Decoded as a view of the payload. */
export const bytesUpTo = (bytesMax: number): Field<Uint8Array, Uint8Array> => ({
  decode: (wire, name) => {
    if (wire.length > bytesMax)
      throw new WireError(`${name} has ${wire.length} bytes, more than ${bytesMax}`);
    // For empty fields, the generated code returns a Buffer.
    return wire.length === 0 ? NO_BYTES : wire;
  },
});
export const bytes = bytesUpTo(VALUE_BYTES_MAX);

/** Enough for a clientId, which is the longest text in our messages. */
const TEXT_LENGTH_MAX = 256;

export const text: Field<string, string> = {
  decode: (wire, name) => {
    if (wire.length > TEXT_LENGTH_MAX) throw new WireError(`${name} has ${wire.length} characters`);
    return wire;
  },
};

/** A text that must match a regular expression. */
export const formed = (form: RegExp, lengthMax: number): Field<string, string> => ({
  decode: (wire, name) => {
    if (wire.length > lengthMax || !form.test(wire)) throw new WireError(`${name} has an invalid format`);
    return wire;
  },
});

/** Hexadecimal characters in our messages, `length` bytes on the wire. `what` and `fact` name a value that is wrong. */
const hex = (length: number, what: string, fact: string): Converted<string, Uint8Array> => ({
  decode: (wire, name) => {
    if (wire.length !== length) throw new WireError(`${name} has ${wire.length} bytes instead of ${length}`);
    return Buffer.from(wire.buffer, wire.byteOffset, length).toString('hex');
  },
  encode: (value) => {
    const wire = Buffer.from(value, 'hex');
    if (wire.length !== length || value.length !== 2 * length) {
      throw new InvariantViolation(`${what} is ${2 * length} hexadecimal characters`, { [fact]: value });
    }
    return wire;
  },
});

export const sha256 = hex(32, 'a SHA-256', 'sha256');

const STORAGE_ID_BYTES = 16;
const uncachedId = hex(STORAGE_ID_BYTES, 'a storageId', 'storageId');

/** The last storageId in each direction is cached: all votes in a payload name the same disk, that of the leader. */
const lastDecoded = { text: '0'.repeat(2 * STORAGE_ID_BYTES), wire: new Uint8Array(STORAGE_ID_BYTES) };
const lastEncoded = { text: '', wire: NO_BYTES };

const isSame = (some: Uint8Array, others: Uint8Array): boolean => {
  for (let at = 0; at < STORAGE_ID_BYTES; at++) if (some[at] !== others[at]) return false;
  return true;
};

export const storageId: Converted<string, Uint8Array> = {
  decode: (wire, name) => {
    if (wire.length !== STORAGE_ID_BYTES || !isSame(wire, lastDecoded.wire)) {
      lastDecoded.text = uncachedId.decode(wire, name);
      lastDecoded.wire.set(wire);
    }
    return lastDecoded.text;
  },
  encode: (value) => {
    if (value !== lastEncoded.text) {
      lastEncoded.wire = uncachedId.encode(value);
      lastEncoded.text = value;
    }
    return lastEncoded.wire;
  },
};

/**
 * One of several words. `numbers` has the number of each word in the schema. With `fallback`, later versions may add
 * words, and unknown ones are decoded as that.
 */
export const oneOf = <T extends string>(
  numbers: Readonly<Record<T, number>>,
  fallback?: T,
): Converted<T, number> => {
  const words = new Map(Object.entries<number>(numbers).map(([word, number]) => [number, word as T]));
  return {
    decode: (wire, name) => {
      const word = words.get(wire) ?? fallback;
      if (word === undefined) throw new WireError(`${name} ${wire} is unknown`);
      return word;
    },
    encode: (value) => numbers[value],
  };
};

/** A list with at least `min` elements. The maximum is given by PAYLOAD_FIELDS_MAX for the whole payload. */
export const list = <T, W>(element: Field<T, W>, min: 0 | 1): Field<readonly T[], W[]> => {
  const { encode } = element;
  return {
    decode: (wire, name) => {
      if (wire.length < min) throw new WireError(`${name} is empty`);
      if (wire.length === 0) return []; // for absent lists, the generated code returns a shared array
      // Converted in place, since the generated code has created the array for this message.
      const values = wire as unknown[];
      for (let at = 0; at < wire.length; at++) values[at] = element.decode(wire[at]!, name);
      return values as T[];
    },
    ...(encode !== undefined && { encode: (values) => values.map((each) => encode(each)) }),
  };
};

/** A list that is wrapped in a message of the schema, because protobuf has no lists of lists. */
export const wrappedList = <const N extends string, T, W>(
  wrapper: N,
  inner: Field<readonly T[], W[]>,
): Field<readonly T[], Record<N, W[]>> => ({
  decode: (wire, name) => inner.decode(wire[wrapper], name),
  encode: (values) => ({ [wrapper]: inner.encode?.(values) ?? values }) as Record<N, W[]>,
});

/** Requires all fields of `T`, so that a new field causes a compile error until it is added here and to the schema. */
export type Spec<T, W> = { readonly [F in keyof T]-?: F extends keyof W ? Field<T[F], W[F]> : never };

type AnyObject = Record<string, unknown>;

/** An object with the constant fields of `head` and the fields of `spec`. */
export const struct = <T extends object, W extends object>(
  spec: Spec<T, W>,
  head?: Partial<T>,
): Field<T, W> => {
  const fields = Object.entries(spec as Readonly<Record<string, Field<unknown, unknown>>>);
  const converted = fields.flatMap(([name, { encode }]) => (encode === undefined ? [] : [{ name, encode }]));
  const toWire = (value: T): W => {
    const wire: AnyObject = { ...(value as AnyObject) };
    for (const { name, encode } of converted) wire[name] = encode(wire[name]);
    return wire as W;
  };
  // Copying an object with all properties and then setting them is several times faster than adding properties by name.
  const blank: AnyObject = { ...head, ...Object.fromEntries(fields.map(([name]) => [name, undefined])) };
  return {
    decode: (wire) => {
      const value: AnyObject = { ...blank };
      for (const [name, field] of fields) value[name] = field.decode((wire as AnyObject)[name], name);
      return value as T;
    },
    // The generated code encodes any object with the right properties, so most messages need no conversion.
    ...(converted.length > 0 && { encode: toWire }),
  };
};
