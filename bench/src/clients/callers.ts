/** A side whose callers run in one process outside its servers. That process answers `start`, and then `load`. */

import { Cluster } from '../cluster/cluster.ts';
import { figuresOf, WARM_TIMES } from '../cluster/rows.ts';
import { launch, type Build } from '../harness/builds.ts';
import type { Figures } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { orStop, type Running } from '../harness/turns.ts';
import { warmRow } from '../cluster/warm-up.ts';
import { startGaiosServers } from './gaios-servers.ts';

export interface Callers {
  readonly program: URL;
  /** The argument of `start`. */
  readonly start: object;
}

interface Served {
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

/** This limit only detects hangs. */
const ASK_MS = 120_000;

/** Of a peer, only the callers need V8's compiler, and they are soon done with it. */
const PEER_WARM_TIMES = 4;

/** A peer has no `build`: its callers run under this Node, and are not profiled. */
export const withCallers = async <Row extends { readonly clients: number }>(
  plan: Plan,
  servers: Served,
  { program, start }: Callers,
  build?: Build,
): Promise<Running<Row>> => {
  const callers = launch(build ?? {}, program, 'callers');
  // A turn counts only after all callers have got in line, as they do for a lock.
  const options = { groups: 1, warmMs: plan.settleMs };
  const load = async (row: Row, measureMs: number): Promise<Figures> => {
    const pids = [...servers.pids, callers.pid];
    return figuresOf(await callers.ask('load', { ...row, ...options, pids, measureMs }, measureMs + ASK_MS));
  };
  let freshMs = (build === undefined ? PEER_WARM_TIMES : WARM_TIMES) * plan.warmMs;
  const running: Running<Row> = {
    prepare: async (row) => {
      const rates = await warmRow(
        plan,
        row.clients,
        (ms) => load(row, ms),
        Math.max(freshMs, plan.rowWarmMs),
      );
      freshMs = 0;
      if (build !== undefined)
        plan.say(
          `  ${build.name} warms up, in steps of ${plan.rowWarmMs} ms: ${rates.map(Math.round).join(', ')} a second`,
        );
      return () => load(row, plan.turnMs);
    },
    stop: async () => {
      await callers.stop();
      await servers.stop();
    },
  };
  await orStop(running, callers.ask('start', start, ASK_MS));
  return running;
};

/** Starts one group, whose leader the callers ask. `start` gets its `address`, and the `system` 'Gaios'. */
export const gaiosWithCallers = async <Row extends { readonly clients: number }>(
  plan: Plan,
  build: Build,
  nodeChild: URL,
  callers: Callers,
): Promise<Running<Row>> => {
  const { folder: parentFolder, pin } = plan;
  const cluster = await Cluster.start({ ...build, parentFolder, pin, groups: 1, leader: 1, nodeChild });
  const start = { ...callers.start, system: 'Gaios', address: `127.0.0.1:${cluster.port}` };
  return withCallers(plan, cluster, { ...callers, start }, build);
};

/** The same with `gaios serve`, which runs `module` or the recipes. */
export const serverWithCallers = async <Row extends { readonly clients: number }>(
  plan: Plan,
  build: Build,
  callers: Callers,
  module?: URL,
): Promise<Running<Row>> => {
  const { servers, address } = await startGaiosServers(build, plan.folder, module);
  const start = { ...callers.start, system: 'Gaios', address };
  return withCallers(plan, servers, { ...callers, start }, build);
};
