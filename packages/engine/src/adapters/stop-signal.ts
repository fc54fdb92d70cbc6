/**
 * Lets the nodes of a process hand over at SIGTERM, without changing what the signal does. A listener keeps the signal
 * from ending the process. So if the program has none of its own, the signal is raised again afterwards. Process 1 of a
 * container ignores it then, as it would have before. A worker thread gets no signals.
 */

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

/** The listener comes first and only once. So it sees all others, and they find what they would find without it. */
const listen = (): Listener => {
  const nodes = new Set<HandOver>();
  const stop = async (): Promise<void> => {
    const isHandled = process.listenerCount('SIGTERM') > 0;
    process.once('exit', warnOfExit);
    await Promise.allSettled([...nodes].map(async (handOver) => handOver()));
    process.off('exit', warnOfExit);
    if (!isHandled) process.kill(process.pid, 'SIGTERM');
  };
  const listener = Object.assign(() => void stop(), { [NODES]: nodes });
  process.prependOnceListener('SIGTERM', listener);
  return listener;
};
