/**
 * Turns the lasting notices of a node that has no logger into warnings of the process, which Node.js prints. Nobody would
 * see them otherwise, since few programs read the status. The same goes for the errors that the status leaves out. Only for
 * a node in real time.
 */

import { inspect } from 'node:util';
import { reasonOf, reasonWithoutValues } from '@gaios/engine/internal';
import { printable, type Clock } from '@gaios/sm-base';

/** A notice must be seen at two checks in a row, so that a passing state causes no warning. */
const CHECK_MS = 3_000;
/** The most warnings in the life of a node. */
const WARNINGS_MAX = 100;

/** A text whose figures change, such as the free space, still says the same. */
const keyOf = (text: string): string => text.replaceAll(/\d[\d.,]*/g, '0');

export const warnProcess = (message: string): void => process.emitWarning(printable(message), 'GaiosWarning');

/** The events whose error the status and the console leave out, since it may quote users' data. */
const HIDING_EVENTS: Readonly<Record<string, string>> = {
  stalled: 'cannot execute',
  groupStopped: 'has stopped',
  checkpointFailed: 'has made no checkpoint',
};
/** How many different errors are printed for each of these events, and how many characters of each. */
const ERRORS_MAX = 20;
const ERROR_LENGTH_MAX = 4_000;

/** The stack and the causes. Each line is indented and escaped, so that a quoted value cannot pass for other output. */
const detailOf = (error: unknown): string => {
  let text: string;
  try {
    text = inspect(error);
  } catch {
    text = reasonOf(error);
  }
  const lines = text.slice(0, ERROR_LENGTH_MAX).split('\n');
  return lines.map((line) => `  ${printable(line)}`).join('\n');
};

/** Returns a listener for the node's events. It prints each error once, however often and in however many groups it occurs. */
export const warnOfHiddenErrors = (): ((name: string, event: object) => void) => {
  const warned = new Map<string, Set<string>>();
  return (name, event) => {
    const what = HIDING_EVENTS[name];
    const { groupIdx, error } = event as { readonly groupIdx?: number; readonly error?: unknown };
    if (what === undefined || !('error' in event) || reasonWithoutValues(error) === reasonOf(error)) return;
    const keys = warned.get(name) ?? new Set<string>();
    const key = keyOf(reasonOf(error).slice(0, ERROR_LENGTH_MAX));
    if (keys.has(key) || keys.size === ERRORS_MAX) return;
    warned.set(name, keys.add(key));
    process.emitWarning(
      `group ${groupIdx} ${what}. This node has no \`logger\`, so the error follows here.`,
      {
        type: 'GaiosWarning',
        detail: detailOf(error),
      },
    );
  };
};

/** Returns the function that ends it. */
export const warnOfNotices = (
  clock: Pick<Clock, 'setTimer'>,
  notices: () => readonly string[],
): (() => void) => {
  const warned = new Set<string>();
  let seen = new Set<string>();
  const check = (): void => {
    const current = new Map(notices().map((notice) => [keyOf(notice), notice]));
    for (const [key, notice] of current) {
      if (!seen.has(key) || warned.has(key) || warned.size === WARNINGS_MAX) continue;
      warned.add(key);
      warnProcess(notice);
    }
    seen = new Set(current.keys());
    timer = clock.setTimer(CHECK_MS, check);
  };
  let timer = clock.setTimer(CHECK_MS, check);
  return () => timer.cancel();
};
