/** A handler's refusal. It is a result and not an error, because TypeScript can infer the types of results only. */

/** Registered, so that a rejection is recognised by another copy of this package. */
const BRAND = Symbol.for('gaios.rejection');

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

/** Return this from a command or view to refuse the call. What the handler has already changed stays changed. */
export function reject<const Code extends string>(code: Code): Rejection<Code, undefined>;
export function reject<const Code extends string, Details>(
  code: Code,
  details: Details,
): Rejection<Code, Details>;
export function reject(code: string, details?: unknown): Rejection {
  return new Rejection(code, details);
}

/** Whether a command or view has refused the call. */
export const isRejection = (result: unknown): result is Rejection =>
  typeof result === 'object' && result !== null && BRAND in result;
