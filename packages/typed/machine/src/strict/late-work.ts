/**
 * Follows the *late work* of a handler: what runs after it has returned, such as the rest of an async function or the
 * callback of a `setTimeout` (docs/typed/failures.md). An error in there would end the process, and again at every replay. So it
 * is caught and reported, while the errors of all other code in the process stay as they are.
 *
 * Late work never changes a verdict: a library may start some on one replica and not on another.
 *
 * `AsyncLocalStorage` would slow down every promise of the process, and cannot catch errors. These hooks are installed only
 * from a handler until the next microtask, and while one of its promises is pending.
 */

import { types } from 'node:util';
// Not `{ promiseHooks }`: Deno lacks that export, and could not load Gaios far enough to be told so.
import v8 from 'node:v8';
import { typedCode } from '@gaios/sm-base/internal';
import { runtimeFailure } from '../determinism/runtime-failure.ts';
import { reasonOf } from '../replica/handlers.ts';
import type { Failure } from '../replica/rules.ts';

/** One run of a handler. */
export interface Run {
  /** For messages: what the handler is, the name of its class, and its own name. */
  readonly member: readonly [kind: string, className: string, name: string];
  /** Hears the first error of the late work, unless the handler itself has thrown. */
  readonly observer: { failed(failure: Failure): void };
  /** Called when the handler ends, if it has made a promise or set a timeout. */
  readonly leftWork?: (() => void) | undefined;
}

interface Work {
  readonly run: Run;
  isReported: boolean;
  hasLeftWork: boolean;
  label?: unknown;
}

/** A stretch of synchronous code: a handler, or one callback of its late work. */
interface Frame {
  readonly work: Work;
  readonly isLate: boolean;
  readonly outer: Frame | undefined;
  /** Only in the outermost frame. */
  readonly replaced: Schedulers | undefined;
  promises: Promise<unknown>[] | undefined;
}

// Hooks and globals belong to the process, so these cannot be kept in an instance.
let frame: Frame | undefined;
let stopInitHook: (() => void) | undefined;
let stopCallbackHooks: (() => void) | undefined;
const pending = new WeakMap<Promise<unknown>, Work>();
let pendingCount = 0;
let labelOf: (() => unknown) | undefined;

/** Until the next call, `label` is asked once for each handler that leaves work. */
export const labelLateWork = (label: typeof labelOf): void => void (labelOf = label);

/** The label of the late work that is running, if any. */
export const lateWorkLabel = (): unknown => (isLateWork() ? frame?.work.label : undefined);

// The watchdog is below this package, and calls the two functions through this object.
Object.assign(typedCode, { labelLateWork, lateWorkLabel });

/** Whether the code that runs is the late work of a handler. */
export const isLateWork = (): boolean => frame?.isLate === true;

/** Runs a handler, and follows its late work. */
export const followLateWork = <T>(run: Run, handler: () => T): T => {
  const work: Work = { run, isReported: false, hasLeftWork: false };
  try {
    enter(work, false);
  } catch (error) {
    throw runtimeFailure(error);
  }
  try {
    return handler();
  } catch (thrown) {
    work.isReported = true;
    throw thrown;
  } finally {
    leave();
    if (work.hasLeftWork) run.leftWork?.();
  }
};

const enter = (work: Work, isLate: boolean): void => {
  frame = { work, isLate, outer: frame, replaced: frame ? undefined : install(), promises: undefined };
};

const leave = (): void => {
  const { work, outer, replaced, promises } = frame!;
  // The promises that `awaitEnd` makes belong to no handler.
  frame = undefined;
  if (replaced !== undefined) restore(replaced);
  if (promises !== undefined) for (const promise of promises) void awaitEnd(promise, work);
  frame = outer;
};

const report = (work: Work, thrown: unknown): void => {
  if (work.isReported) return;
  work.isReported = true;
  const [kind, className, name] = work.run.member;
  // Anything else may be a part of the state, which cannot be read any more.
  const cause = types.isNativeError(thrown) ? thrown : undefined;
  const reason = reasonOf(typeof thrown === 'string' ? thrown : cause);
  const message = `the ${kind} ${className}.${name} started asynchronous work, which failed after the handler had returned: ${reason}`;
  work.run.observer.failed({ name, message, cause });
};

// Promises

const SETTLED = Promise.resolve();

const onInit = (promise: Promise<unknown>): void => {
  if (frame === undefined) return;
  frame.work.hasLeftWork = true;
  frame.work.label ??= labelOf?.();
  (frame.promises ??= []).push(promise);
};

/** To install the hook takes longer than a small handler, so it stays for the handlers that follow at once. */
const installInitHook = (): void => {
  stopInitHook = v8.promiseHooks.onInit(onInit) as () => void;
  void SETTLED.then(removeInitHook);
};

export const removeInitHook = (): void => {
  stopInitHook?.();
  stopInitHook = undefined;
};

/** V8 calls these around each callback, with the promise that `then` or `await` has made for it. */
const CALLBACK_HOOKS = {
  before: (promise: Promise<unknown>): void => {
    const work = pending.get(promise);
    if (work !== undefined) enter(work, true);
  },
  after: (promise: Promise<unknown>): void => {
    if (pending.has(promise)) leave();
  },
};

const awaitEnd = async (promise: Promise<unknown>, work: Work): Promise<void> => {
  pending.set(promise, work);
  if (pendingCount++ === 0) stopCallbackHooks = v8.promiseHooks.createHook(CALLBACK_HOOKS) as () => void;
  try {
    await promise;
  } catch (thrown) {
    report(work, thrown);
  } finally {
    pending.delete(promise);
    if (--pendingCount === 0) stopCallbackHooks!();
  }
};

// Timeouts and the like

type Schedule = (...given: never[]) => unknown;

const followed = (work: Work, callback: Schedule): Schedule =>
  function (this: unknown, ...given) {
    enter(work, true);
    try {
      try {
        callback.apply(this, given);
      } finally {
        leave();
      }
    } catch (thrown) {
      report(work, thrown);
    }
  };

/**
 * Returns a function that gives the replacement of a global, for whatever is there: fake timers exchange globals, too. A
 * proxy keeps the properties of the function, such as that for `util.promisify`.
 */
const replacer = ({ countsAsWork }: { countsAsWork: boolean }): (<T extends Schedule>(current: T) => T) => {
  let real: Schedule | undefined;
  let replacement: Schedule | undefined;
  const apply = (target: Schedule, self: unknown, given: unknown[]): unknown => {
    if (frame !== undefined && typeof given[0] === 'function') {
      frame.work.hasLeftWork ||= countsAsWork;
      frame.work.label ??= labelOf?.();
      given[0] = followed(frame.work, given[0] as Schedule);
    }
    return Reflect.apply(target, self, given);
  };
  return (current) => {
    if (current !== real && current !== replacement) replacement = new Proxy((real = current), { apply });
    return replacement as typeof current;
  };
};

const timeoutFor = replacer({ countsAsWork: true });
const intervalFor = replacer({ countsAsWork: true });
const immediateFor = replacer({ countsAsWork: true });
const microtaskFor = replacer({ countsAsWork: true });
/** Each `console.log` calls it. */
const tickFor = replacer({ countsAsWork: false });

type Schedulers = Pick<typeof globalThis, 'setTimeout' | 'setInterval' | 'setImmediate' | 'queueMicrotask'> &
  Pick<NodeJS.Process, 'nextTick'>;

/** Returns what it has replaced. */
const install = (): Schedulers => {
  const { setTimeout, setInterval, setImmediate, queueMicrotask } = globalThis;
  // oxlint-disable-next-line typescript/unbound-method
  const { nextTick } = process;
  if (stopInitHook === undefined) installInitHook();
  globalThis.setTimeout = timeoutFor(setTimeout);
  globalThis.setInterval = intervalFor(setInterval);
  globalThis.setImmediate = immediateFor(setImmediate);
  globalThis.queueMicrotask = microtaskFor(queueMicrotask);
  process.nextTick = tickFor(nextTick);
  return { setTimeout, setInterval, setImmediate, queueMicrotask, nextTick };
};

const restore = ({ setTimeout, setInterval, setImmediate, queueMicrotask, nextTick }: Schedulers): void => {
  globalThis.setTimeout = setTimeout;
  globalThis.setInterval = setInterval;
  globalThis.setImmediate = setImmediate;
  globalThis.queueMicrotask = queueMicrotask;
  process.nextTick = nextTick;
};
