/** What all probes share: their cluster or their machine on SQLite, and how they judge what they find. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect, isDeepStrictEqual } from 'node:util';
import v8 from 'node:v8';
import type { StateMachine } from '@gaios/sm-base';
import type { TestClusterOptions } from '@gaios/testkit-base/cluster/internal';
import { violated } from '@gaios/testkit-base/internal';
import { TestCluster } from '../link/typed-link.ts';

/** @throws SimViolation */
export const expectEqual = (what: string, found: unknown, expected: unknown): void => {
  if (!isDeepStrictEqual(found, expected))
    violated('probe', `${what}: ${inspect(found)} instead of ${inspect(expected)}`);
};

/** The code of the error with which `act` fails, or else its result. */
export const endOf = async (act: () => unknown): Promise<unknown> => {
  try {
    return await act();
  } catch (error) {
    return (error as { code?: unknown }).code ?? error;
  }
};

/** Runs `act` as in a runtime that has no hooks for promises. */
export const withoutPromiseHooks = async <T>(act: () => T): Promise<T> => {
  // The hook of an earlier handler stays installed until the next microtask.
  await Promise.resolve();
  const { onInit } = v8.promiseHooks;
  v8.promiseHooks.onInit = () => {
    throw new Error('not implemented');
  };
  try {
    return await act();
  } finally {
    v8.promiseHooks.onInit = onInit;
  }
};

export const onSqlite = async <M extends { close(): void }, T>(
  make: (directory: string) => M,
  act: (machine: M) => Promise<T>,
): Promise<T> => {
  const directory = mkdtempSync(join(tmpdir(), 'gaios-probe-'));
  const machine = make(directory);
  try {
    return await act(machine);
  } finally {
    machine.close();
    rmSync(directory, { recursive: true, force: true });
  }
};

export const onCluster = async (
  options: TestClusterOptions,
  probe: (cluster: TestCluster) => Promise<void>,
): Promise<void> => {
  const cluster = await TestCluster.start(options);
  try {
    await probe(cluster);
  } finally {
    cluster.heal();
    await cluster.close();
  }
};

export const cutOff = (cluster: TestCluster, nodeId: number, options?: { readonly silent: boolean }): void =>
  cluster.partition([[nodeId], cluster.nodeIds.filter((each) => each !== nodeId)], options);

/** A cluster with one machine, of which each node may run its own code. */
export class Stage<M extends StateMachine> {
  cluster!: TestCluster;
  /** The latest machine of each node. */
  readonly machines = new Map<number, M>();
  /** What the next process of a node runs in place of `first`. */
  protected readonly code = new Map<number, () => M>();

  run(
    first: (nodeId: number) => M,
    options: TestClusterOptions,
    probe: (stage: this) => Promise<void>,
  ): Promise<void> {
    const stateMachines = (_: number, nodeId: number): M[] => {
      const machine = (this.code.get(nodeId) ?? first)(nodeId);
      this.machines.set(nodeId, machine);
      return [machine];
    };
    return onCluster({ ...options, stateMachines }, (cluster) => {
      this.cluster = cluster;
      return probe(this);
    });
  }
}
