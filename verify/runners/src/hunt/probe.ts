/**
 * The process that runs detectors. It is compiled from the sources with a planted bug, or from the sound sources, and
 * runs in the root directory of the repository.
 */

import type { Detector } from '@gaios/typed-verify/planted/bug';
import { hunt, type Find } from './hunt.ts';

export interface ProbeOrder {
  readonly detector: Detector;
  readonly seconds: number;
  readonly only?: number;
}

/** `error` is set if the detector itself failed. */
export type ProbeAnswer = { readonly find: Find | undefined } | { readonly error: string };

const answer = (message: ProbeAnswer): void => void process.send?.(message);

process.on('disconnect', () => process.exit());

process.on('message', ({ detector, seconds, only }: ProbeOrder) => {
  const hunting = async (): Promise<Find | undefined> => {
    // Leaves the message handler first. Ticks that are requested inside it run before promise callbacks, but virtual
    // time needs them to run after.
    await new Promise<void>((resolve) => void setImmediate(resolve));
    return hunt(detector, only === undefined ? { seconds } : { seconds, only });
  };
  void hunting().then(
    (find) => answer({ find }),
    (error: unknown) => answer({ error: error instanceof Error ? (error.stack ?? '') : String(error) }),
  );
});
