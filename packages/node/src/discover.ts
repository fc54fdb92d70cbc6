/** The second stage of a start with the option `discover`: the node finds its cluster, and then opens its ports. */

import {
  arrive,
  systemClock,
  systemRandom,
  type Arrival,
  type ArrivalParts,
  type Runtime,
  type RuntimePorts,
  type Telemetry,
  type TlsSource,
} from '@gaios/engine/internal';
import type { CheckedNodeOptions, NodeOptions } from '@gaios/operations/internal';
import type { Clock } from '@gaios/sm-base';
import type { DiscoveryPorts } from '@gaios/sm-base/internal';
import { discoveryPorts } from './open-ports.ts';
import { warnProcess } from './process-warnings.ts';

export interface Discovered {
  readonly arrival: Arrival;
  readonly ports: RuntimePorts;
  readonly onStop: DiscoveryPorts['onStop'];
}

/** May wait for ever. Leaves nothing open if it rejects. */
export const discover = async (
  options: NodeOptions,
  checked: CheckedNodeOptions,
  parts: Pick<Runtime, 'whyUnknown' | 'telemetry'> &
    Pick<ArrivalParts, 'signal' | 'onWait'> & { readonly tls: TlsSource | undefined },
): Promise<Discovered> => {
  const clock = options.ports?.clock ?? systemClock;
  const random = options.ports?.random ?? systemRandom();
  const { transport, ...ports } = discoveryPorts(options, checked, { clock, random, ...parts }, parts.tls);
  const { telemetry } = parts;
  const stopWatching = watchWait(() => waitsFor, checked, clock, telemetry);
  let waitsFor: string | undefined;
  try {
    const arrival = await arrive({
      ...ports,
      options: checked,
      discover: checked.discover!,
      address: options.address,
      listenAddress: options.listenAddress,
      clock,
      random,
      telemetry,
      backups: undefined,
      signal: parts.signal,
      onWait: (why) => parts.onWait((waitsFor = why)),
    });
    return { arrival, ports: { clock, random, transport, storage: arrival.storage }, onStop: ports.onStop };
  } catch (error) {
    ports.folder.release?.();
    await transport.close().catch(() => {});
    throw error;
  } finally {
    stopWatching();
  }
};

/** The most messages about one wait. */
const REPORTS_MAX = 100;

/**
 * Says why `Node.run` has not resolved, once for each reason that lasts. The program has no node yet whose status it could
 * read. Returns the function that ends this.
 */
export const watchWait = (
  why: () => string | undefined,
  { tuning }: CheckedNodeOptions,
  clock: Clock,
  telemetry: Telemetry,
): (() => void) => {
  let [seen, reported, reports]: [string | undefined, string | undefined, number] = [undefined, undefined, 0];
  const check = (): void => {
    const now = why();
    if (now !== undefined && now === seen && now !== reported && reports++ < REPORTS_MAX) {
      reported = now;
      if (telemetry.logs) telemetry.log('warn', 'this node waits for its cluster', { reason: now });
      else if (clock === systemClock) warnProcess(`this node waits for its cluster: ${now}`);
    }
    seen = now;
    timer = clock.setTimer(tuning.silentAfterMs / 2, check);
  };
  let timer = clock.setTimer(tuning.silentAfterMs / 2, check);
  return () => timer.cancel();
};
