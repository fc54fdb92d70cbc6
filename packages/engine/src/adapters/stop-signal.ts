/**
 * Lets the nodes of a process hand over at SIGTERM, without changing what the signal does. A listener keeps the signal
 * from ending the process. So if the program has none of its own, the signal is raised again afterwards. Process 1 of a
 * container ignores it then, as it would have before. A worker thread gets no signals.
 */

import { nextTick } from './system-ports.ts';

type HandOver = () => Promise<void>;

/** All nodes share one listener, also those of another copy of this package. It carries their hand-overs under this key. */
const NODES = Symbol.for('gaios.handOvers');

type Listener = (() => void) & { readonly [NODES]: Set<HandOver> };

/** Returns the function that ends this. */
export const onStopSignal = (handOver: HandOver): (() => void) => {
  const listener = process.listeners('SIGTERM').find((each): each is Listener => NODES in each) ?? listen();
  const nodes = listener[NODES].add(handOver);
  return () => {
    if (nodes.delete(handOver) && nodes.size === 0) process.off('SIGTERM', listener);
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

/** The listener comes first, so it sees all others. Another one stays until the hand-over is over, so no exit hook finds itself alone. */
const listen = (): Listener => {
  const nodes = new Set<HandOver>();
  const stop = async (): Promise<void> => {
    const isHandled = process.listenerCount('SIGTERM') > exitHookCount();
    // A second signal that nobody handles ends the process at once.
    const repeated = (): void => {
      if (process.listenerCount('SIGTERM') <= exitHookCount() + 1)
        process.off('SIGTERM', repeated).kill(process.pid, 'SIGTERM');
    };
    process.prependListener('SIGTERM', repeated).once('exit', warnOfExit);
    await Promise.allSettled([...nodes].map(async (handOver) => handOver()));
    process.off('SIGTERM', repeated).off('exit', warnOfExit);
    // The warnings of the hand-over are printed in the next tick.
    if (!isHandled) nextTick(() => process.kill(process.pid, 'SIGTERM'));
  };
  const listener = Object.assign(() => void stop(), { [NODES]: nodes });
  process.prependOnceListener('SIGTERM', listener);
  return listener;
};
