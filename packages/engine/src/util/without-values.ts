/**
 * Makes the text of an error safe for the status, readiness and console, which monitoring reads (docs/security.md, "Who
 * may see values"). What a state machine throws may quote the data of users, as the errors of `JSON.parse` and `BigInt`
 * do, so such text is removed. It appears only in the node's log, and in the error for a caller in the same process.
 */

import { errorCodes, GaiosError, InvariantViolation, printable, type ErrorCode } from '@gaios/sm-base';
import { isThrownByMachine } from '@gaios/sm-base/internal';
import { reasonOf } from './errors.ts';

const HIDDEN = "see the node's log for the error";

/** The codes of the errors whose own messages quote a value, a key, or what a handler has thrown. */
const QUOTING: readonly ErrorCode[] = [
  'INVALID_ARGUMENT',
  'VALUE_TOO_LARGE',
  'NOT_ENCODABLE',
  'NOT_DECODABLE',
  'NOT_DETERMINISTIC',
  'COMMAND_FAILED',
  'MACHINE_QUERY_FAILED',
];
/** Matches the codes of the errors whose `cause` may be something that a state machine has thrown. */
const WRAPPING = /^(MACHINE_\w+_FAILED|GROUP_ST|CHECKPOINT_FAILED|STORAGE_DAMAGED|UNAVAILABLE)/;
/**
 * Matches the codes of the errors whose `cause` always comes from a state machine, even if the cause is a `GaiosError`.
 */
const WRAPPING_THROWN = /^(MACHINE_\w+_FAILED|CHECKPOINT_FAILED)/;
/** Finds a machine's text within a message. It is needed for an error from another node, which has lost its `cause`. */
const THROWN_TEXT = /(made no checkpoint|cannot (?:execute|load the checkpoint of) instance \d+): .*/s;

const SYSTEM_CODE = /^(E[A-Z]{2,14}|SQLITE_[A-Z_]+)$/;
/** Matches the SQLite codes that have a fixed message, which is safe to show. */
const DISK_CODE = /^SQLITE_(CORRUPT|IOERR|FULL|NOTADB|CANTOPEN|NOMEM|READONLY|BUSY)/;
const STACK_OVERFLOW = 'Maximum call stack size exceeded';
const CAUSES_MAX = 8;

/** Returns the safe text for an error that is not a `GaiosError`. */
const ofForeign = (error: unknown): string => {
  const reason = reasonOf(error);
  const code = codeOf(error);
  if (reason === STACK_OVERFLOW || error instanceof InvariantViolation) return reason;
  if (!SYSTEM_CODE.test(code)) return HIDDEN;
  return DISK_CODE.test(code) ? reason : `${code}; ${HIDDEN}`;
};

/**
 * Returns the safe text for something that a state machine has thrown. It shows only fixed texts, since the machine
 * chooses even the class and the code of the error.
 */
const ofThrown = (error: unknown): string => {
  if (reasonOf(error) === STACK_OVERFLOW) return STACK_OVERFLOW;
  const code = codeOf(error);
  if (error instanceof GaiosError && Object.hasOwn(errorCodes, code))
    return `${errorCodes[error.code]} (${code}); ${HIDDEN}`;
  return SYSTEM_CODE.test(code) ? `${code}; ${HIDDEN}` : HIDDEN;
};

const codeOf = (error: unknown): string => {
  const code: unknown = error instanceof Error && Object.getOwnPropertyDescriptor(error, 'code')?.value;
  return typeof code === 'string' ? code : '';
};

/**
 * Returns the position at which `message` quotes `text`, or -1. It looks only where a quotation can stand, since a
 * short text may also occur by chance within Gaios's own words.
 */
const placeOf = (text: string, message: string): number => {
  if (message.endsWith(text)) return message.length - text.length;
  if (message.startsWith(text)) return 0;
  const mark = [': ', '('].find((each) => message.includes(each + text));
  return mark === undefined ? -1 : message.indexOf(mark + text) + mark.length;
};

/** Like `reasonOf`, but without the text that a state machine has thrown. */
export const reasonWithoutValues = (error: unknown, depth = 0): string => {
  if (isThrownByMachine(error)) return ofThrown(error);
  if (!(error instanceof GaiosError)) return ofForeign(error);
  const { code, message, cause } = error;
  if (QUOTING.includes(code) || depth === CAUSES_MAX) return `${code}; ${HIDDEN}`;
  if (cause === undefined) return message.replace(THROWN_TEXT, `$1: ${HIDDEN}`);
  if (!(cause instanceof GaiosError) && !WRAPPING.test(code) && !isThrownByMachine(cause)) return message;
  const quoted = reasonOf(cause);
  const shown = WRAPPING_THROWN.test(code) ? ofThrown(cause) : reasonWithoutValues(cause, depth + 1);
  if (quoted === shown) return message;
  const text = [quoted, printable(quoted)].find((each) => each !== '' && message.includes(each));
  if (text === undefined) return message.replace(THROWN_TEXT, `$1: ${HIDDEN}`);
  const at = placeOf(text, message);
  if (at < 0) return `${code}; ${HIDDEN}`;
  const rest = message.slice(at + text.length);
  return `${message.slice(0, at)}${shown}${rest.includes(text) ? '' : rest}`;
};
