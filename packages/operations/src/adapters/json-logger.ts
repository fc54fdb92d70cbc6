/** Writes each log message as one line of JSON, for programs that have no logger of their own. */

import { printable, type Logger, type LogLevel } from '@gaios/sm-base';

/** The most severe level comes first. */
export const LOG_LEVELS = ['error', 'warn', 'info', 'debug'] as const satisfies readonly LogLevel[];

/** Deeper facts are left out. */
const DEPTH_MAX = 8;

/** The id of the node that logs. Among the facts, `nodeId` often names a peer. */
interface Writer {
  self: number | undefined;
}

const WRITER = Symbol('the node that logs');

export const jsonLogger = (
  least: LogLevel,
  writer: Writer,
  write: (line: string) => void,
): Logger & { readonly [WRITER]: Writer } => ({
  [WRITER]: writer,
  log(level, msg, facts = {}) {
    if (LOG_LEVELS.indexOf(level) > LOG_LEVELS.indexOf(least)) return;
    const head = { time: new Date().toISOString(), level, self: writer.self, msg };
    // The head comes first, and no fact replaces a part of it.
    write(`${printable(JSON.stringify({ ...head, ...(plain(facts, []) as object), ...head }))}\n`);
  },
});

/** A node with `discover` learns its id after its logger was made. Does nothing to other loggers. */
export const setOwnId = (logger: Logger | undefined, nodeId: number): void => {
  if (logger !== undefined && WRITER in logger) (logger[WRITER] as Writer).self = nodeId;
};

/** Facts may hold whatever a state machine has thrown, which JSON could refuse or would show as `{}`. */
const plain = (value: unknown, within: readonly unknown[]): unknown => {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (within.length >= DEPTH_MAX || within.includes(value)) return '(left out)';
  if (ArrayBuffer.isView(value)) return `(${value.byteLength} bytes)`;
  if (value instanceof Date) return value;
  const path = [...within, value];
  if (Array.isArray(value)) return value.map((each) => plain(each, path));
  const hidden =
    value instanceof Error ? { message: value.message, stack: value.stack, cause: value.cause } : {};
  const fields = [...Object.entries(hidden), ...Object.entries(value)];
  return Object.fromEntries(fields.map(([name, each]) => [name, plain(each, path)]));
};
