/**
 * Lets the nodes of a process hand over at SIGTERM, without changing what the signal does. A listener keeps the signal
 * from ending the process. So if the program has none of its own, the signal is raised again afterwards. Process 1 of a
 * container ignores it then, as it would have before. A worker thread gets no signals.
 */

import { hideListener, stopListeners } from './hidden-listener.ts';
import { nextTick, systemClock } from './system-ports.ts';

type HandOver = () => Promise<void>;

/** All nodes share one listener, also those of another copy of this package. It carries their hand-overs under this key. */
const NODES = Symbol.for('gaios.handOvers');

type Listener = (() => void) & { readonly [NODES]: Set<HandOver> };

/** Calls `handOver` at the first signal. Returns the function that ends this. */
export const onStopSignal = (handOver: HandOver): (() => void) => {
  const listener = stopListeners().find((each): each is Listener => NODES in each) ?? listen();
  let begun: Promise<void> | undefined;
  const once: HandOver = () => (begun ??= handOver());
  const nodes = listener[NODES].add(once);
  return () => {
    if (nodes.delete(once) && nodes.size === 0) process.off('SIGTERM', listener);
  };
};

/** A logger or a warning of the process would come too late. */
const warnOfExit = (): void =>
  console.error(
    'Gaios: the process exits while its node hands over its votes, so the cluster may lose data. Await node.close() before you call process.exit',
  );

/**
 * The listeners of signal-exit, which execa and others use. They do not handle the signal, but raise it again if nobody
 * else listens. Its versions 4 and 3 publish their numbers here.
 */
const exitHookCount = (): number => {
  const emitters = [
    Reflect.get(globalThis, Symbol.for('signal-exit emitter')),
    Reflect.get(process, '__signal_exit_emitter__'),
  ] as ({ readonly count?: number } | undefined)[];
  return emitters.reduce((sum, emitter) => sum + (emitter?.count ?? 0), 0);
};

/**
 * The listener comes first, so it sees all others. It treats each signal alike, also the one that a framework raises when it
 * has removed its own listener. It goes when all nodes have handed over, since a library may end the process only if nobody
 * else listens.
 */
const listen = (): Listener => {
  const nodes = new Set<HandOver>();
  const finished = new WeakSet<HandOver>();
  /** The signals whose hand-over has not ended. */
  let signalsPending = 0;
  /** The call by which a library has tried to end the process meanwhile. */
  let postponed: (() => void) | undefined;
  let show: (() => void) | undefined;
  const end = (ending: () => void): void => (signalsPending === 0 ? ending() : void (postponed ??= ending));
  const raise = (): void => void process.off('SIGTERM', listener).kill(process.pid, 'SIGTERM');
  const finish = (ending: (() => void) | undefined): void => {
    show?.();
    show = postponed = undefined;
    // The warnings of the hand-over are printed in the next tick.
    if (ending !== undefined) nextTick(ending);
  };
  const leave = (): void => {
    if ([...nodes].every((handOver) => finished.has(handOver))) process.off('SIGTERM', listener);
    if (signalsPending === 0) finish(postponed);
  };
  const stop = async (): Promise<void> => {
    const others = stopListeners().length - 1;
    const isHandled = others > exitHookCount();
    // Whoever asks is alone if it was the only other listener, or if all others have gone.
    const isAlone = (): boolean => others === 1 || stopListeners().length === 1;
    if (isHandled) show ??= hideListener({ listener, isAlone, end });
    signalsPending++;
    const pending = [...nodes].filter((handOver) => !finished.has(handOver));
    const handedOver = Promise.allSettled(pending.map(async (handOver) => handOver()));
    // A further signal must wait as well, even if the nodes have begun to close.
    const release = onStopSignal(async () => void (await handedOver));
    if (pending.length > 0) process.off('exit', warnOfExit).once('exit', warnOfExit);
    await handedOver;
    signalsPending--;
    for (const handOver of pending) finished.add(handOver);
    process.off('exit', warnOfExit);
    release();
    // Node.js drops a signal that is under way when the last listener goes. A whole turn of the event loop delivers it.
    if (isHandled) return systemClock.defer(() => systemClock.defer(leave));
    finish(raise);
  };
  const listener = Object.assign(() => void stop(), { [NODES]: nodes });
  process.prependListener('SIGTERM', listener);
  return listener;
};
