/**
 * Lets the nodes of a process hand over at SIGTERM, without changing what the signal does. In Node.js, any listener
 * keeps the signal from ending the process. So if the program has no listener of its own, this file raises the signal
 * again after the hand-over. Process 1 of a container ignores that signal, as it would without Gaios. A worker thread
 * gets no signals.
 */

import { hideListener, stopListeners } from './hidden-listener.ts';
import { nextTick, systemClock } from './system-ports.ts';

type HandOver = () => Promise<void>;

/**
 * The key under which the SIGTERM listener keeps the hand-over functions of the nodes. All nodes of a process share one
 * listener, even those of another copy of this package.
 */
const NODES = Symbol.for('gaios.handOvers');

type Listener = (() => void) & { readonly [NODES]: Set<HandOver> };

/** Calls `handOver` at the first SIGTERM. Returns a function that unregisters `handOver`. */
export const onStopSignal = (handOver: HandOver): (() => void) => {
  const listener = stopListeners().find((each): each is Listener => NODES in each) ?? listen();
  let begun: Promise<void> | undefined;
  const once: HandOver = () => (begun ??= handOver());
  const nodes = listener[NODES].add(once);
  return () => {
    if (nodes.delete(once) && nodes.size === 0) process.off('SIGTERM', listener);
  };
};

/**
 * Prints a warning directly to stderr. The process is exiting, so a logger or `process.emitWarning` would come too
 * late.
 */
const warnOfExit = (): void =>
  console.error(
    'Gaios: the process exits while its node hands over its votes, so the cluster may lose data. Await node.close() before you call process.exit',
  );

/**
 * Counts the listeners of the library signal-exit, which execa and others use. These listeners do not handle the
 * signal, but raise it again if nobody else listens. Versions 4 and 3 of the library publish their counts under the two
 * keys below.
 */
const exitHookCount = (): number => {
  const emitters = [
    Reflect.get(globalThis, Symbol.for('signal-exit emitter')),
    Reflect.get(process, '__signal_exit_emitter__'),
  ] as ({ readonly count?: number } | undefined)[];
  return emitters.reduce((sum, emitter) => sum + (emitter?.count ?? 0), 0);
};

/**
 * Installs the shared SIGTERM listener. It is put first, so that it sees all other listeners before any of them removes
 * itself. It treats every SIGTERM alike, including the one that a framework raises after removing its own listener. It
 * removes itself when all nodes have handed over, since some libraries end the process only if nobody else listens.
 */
const listen = (): Listener => {
  const nodes = new Set<HandOver>();
  const finished = new WeakSet<HandOver>();
  /** The number of signals received whose hand-over has not ended. */
  let signalsPending = 0;
  /** The call by which a library has tried to end the process during the hand-over. It is made after the hand-over. */
  let postponed: (() => void) | undefined;
  let show: (() => void) | undefined;
  const end = (ending: () => void): void => (signalsPending === 0 ? ending() : void (postponed ??= ending));
  const raise = (): void => void process.off('SIGTERM', listener).kill(process.pid, 'SIGTERM');
  const finish = (ending: (() => void) | undefined): void => {
    show?.();
    show = postponed = undefined;
    // End the process in the next tick, because Node.js prints the warnings of the hand-over only then.
    if (ending !== undefined) nextTick(ending);
  };
  const leave = (): void => {
    if ([...nodes].every((handOver) => finished.has(handOver))) process.off('SIGTERM', listener);
    if (signalsPending === 0) finish(postponed);
  };
  const stop = async (): Promise<void> => {
    const others = stopListeners().length - 1;
    const isHandled = others > exitHookCount();
    // The code that lists the listeners counts as alone if there was only one other listener, or if all others have
    // gone.
    const isAlone = (): boolean => others === 1 || stopListeners().length === 1;
    if (isHandled) show ??= hideListener({ listener, isAlone, end });
    signalsPending++;
    const pending = [...nodes].filter((handOver) => !finished.has(handOver));
    const handedOver = Promise.allSettled(pending.map(async (handOver) => handOver()));
    // Register a hand-over that waits for this one, so that a further signal waits too, even if the nodes have begun to
    // close.
    const release = onStopSignal(async () => void (await handedOver));
    if (pending.length > 0) process.off('exit', warnOfExit).once('exit', warnOfExit);
    await handedOver;
    signalsPending--;
    for (const handOver of pending) finished.add(handOver);
    process.off('exit', warnOfExit);
    release();
    // Wait a whole turn of the event loop before removing the listener. That delivers any signal that is under way,
    // which Node.js would drop when the last listener is removed.
    if (isHandled) return systemClock.defer(() => systemClock.defer(leave));
    finish(raise);
  };
  const listener = Object.assign(() => void stop(), { [NODES]: nodes });
  process.prependListener('SIGTERM', listener);
  return listener;
};
