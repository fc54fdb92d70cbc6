/** A handler's refusal. It is a result and not an error, because TypeScript can infer the types of results only. */

import { printable } from '@gaios/sm-base';

/** Registered, so that a rejection is recognised by another copy of this package. */
const BRAND = Symbol.for('gaios.rejection');

/** Set only within `rejectionsDroppedBy`. `reject` is a free function, so it has no other place to report to. */
let unseen: Set<Rejection> | undefined;

/**
 * What a call resolves with if its handler has refused it with `reject(code, details)`. Test for it with `isRejection`.
 */
export class Rejection<Code extends string = string, Details = unknown> {
  readonly code: Code;
  readonly details: Details;
  /** Keeps a result that happens to have a `code` from having this type. */
  declare readonly '~rejection': true;

  constructor(code: Code, details: Details) {
    this.code = code;
    this.details = details;
  }

  get [BRAND](): true {
    return true;
  }
}

/**
 * Return this from a command or view to refuse the call. Gaios undoes what the handler has changed. You can also throw the
 * rejection. The caller then gets a `RejectionError` in place of a result.
 */
export function reject<const Code extends string>(code: Code): Rejection<Code, undefined>;
export function reject<const Code extends string, Details>(
  code: Code,
  details: Details,
): Rejection<Code, Details>;
export function reject(code: string, details?: unknown): Rejection {
  const rejection = new Rejection(code, details);
  unseen?.add(rejection);
  return rejection;
}

/** Whether a command or view has refused the call. */
export const isRejection = (result: unknown): result is Rejection => {
  unseen?.delete(result as Rejection);
  return typeof result === 'object' && result !== null && BRAND in result;
};

/** The rejections that callers get as results, although their handlers throw them. */
const asResults = new WeakSet<Rejection>();

/** For the recipes, whose callers expect every rejection as a result, in every version of Gaios. */
export const asResult = (rejection: Rejection): Rejection => {
  asResults.add(rejection);
  return rejection;
};

export const isAsResult = (rejection: Rejection): boolean => asResults.has(rejection);

/** A rejection's code as text for messages. In plain JavaScript, the code may be anything. */
export const codeOf = ({ code }: { readonly code: unknown }): string =>
  typeof code === 'string' ? printable(code) : 'a code that is not a string';

/** Runs `body`, and returns the rejections that it has made and never passed to `isRejection`. */
export const rejectionsDroppedBy = (body: () => void): readonly Rejection[] => {
  const outer = unseen;
  const made = (unseen = new Set());
  try {
    body();
    return [...made];
  } finally {
    unseen = outer;
  }
};
