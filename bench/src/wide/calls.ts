/** Makes the rows of a feature that consists of calls: one for each interface, beside the same calls to a plain function. */

import { bareInterfaces, type Serve } from './bare.ts';
import { throughEach, type Call } from './interfaces.ts';
import type { Row, Work } from './row.ts';
import { inFlight, listOf, warmUp, type Scene } from './scene.ts';

type Via = keyof typeof bareInterfaces;

export interface Target {
  readonly call: Call;
  /** Gets the result of each call, also of the warm-up, in the order of their ends. */
  check(results: readonly unknown[]): unknown;
}

export interface Calls<V extends Via> {
  readonly id: string;
  readonly sizes: Readonly<Partial<Record<V, number>>>;
  /** Starts Gaios, with a state that grows with the size. */
  open(scene: Scene, via: V): Promise<Target>;
  readonly member: string;
  argumentOf(scene: Scene): unknown;
  readonly hasIdempotencyKeys?: boolean;
  /** Default: 50. */
  readonly callers?: number;
  /** With this, the size is that of one call, in such items, and there are only a few calls. */
  readonly itemOfCall?: string;
  readonly bare: { readonly name: string; open(scene: Scene): Serve };
  /** How the baseline is called. Default: as the row's interface is. */
  readonly reachBare?: (scene: Scene, serve: Serve) => Promise<Call>;
}

const LARGE_CALLS = 3;

type Drawn = readonly [argument: unknown, idempotencyKey: string | undefined];

export const callRows = <V extends Via>(calls: Calls<V>): Row[] =>
  throughEach(calls.sizes, (via) => {
    const { id, member, itemOfCall, callers = itemOfCall === undefined ? 50 : 1, bare } = calls;
    const workOf = async (scene: Scene, target: Target): Promise<Work> => {
      const results: unknown[] = [];
      const draw = (): Drawn => [
        calls.argumentOf(scene),
        calls.hasIdempotencyKeys === true ? scene.text(24) : undefined,
      ];
      const call = async ([argument, key]: Drawn): Promise<unknown> =>
        results.push(await target.call(member, argument, key));
      // The command starts a process for each call, so only the state grows with its size.
      const count = via === 'command' ? 1 : itemOfCall === undefined ? scene.size : LARGE_CALLS;
      const drawn = listOf(count, draw);
      if (itemOfCall === undefined) await warmUp(scene, via, callers, () => call(draw()));
      return {
        items: itemOfCall === undefined ? count : count * scene.size,
        run: () => inFlight(count, callers, (at) => call(drawn[at]!)),
        check: () => target.check(results),
      };
    };
    const beside = bareInterfaces[via];
    return {
      id,
      item: itemOfCall ?? 'call',
      prepare: async (scene) => workOf(scene, await calls.open(scene, via)),
      baselines: [
        {
          name: bare.name + beside.suffix,
          prepare: async (scene) =>
            workOf(scene, {
              call: await (calls.reachBare ?? beside.open)(scene, bare.open(scene)),
              check: () => {},
            }),
        },
      ],
    };
  });
