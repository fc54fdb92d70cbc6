/**
 * Closes a node: calls finish, the groups that it leads are handed over, its state goes to disk, and everything is
 * closed.
 */

import { sleep } from '../util/sleep.ts';
import type { Components } from './components.ts';

/**
 * How long each of the last steps may take after the drain, ms: the last commit, and the last operation of a machine.
 */
export const LAST_WORK_MS = 2_000;
/** How often to check whether all groups have been handed over, ms. */
const HAND_OVER_CHECK_MS = 2;
/**
 * How many heartbeat intervals to wait until all peers confirm that they no longer rely on this node's support. If they
 * do not, the next start has to wait before it may vote for others.
 */
const CLEAN_STOP_BEATS = 3;

export class Shutdown {
  readonly #components: Components;
  #onQuiet: (() => void) | undefined;

  constructor(components: Components) {
    this.#components = components;
  }

  /** Lets `close` go on if no calls are waiting any more. Call this when a turn has ended or a group is gone. */
  check(): void {
    if (this.#onQuiet !== undefined && this.#isQuiet()) this.#onQuiet();
  }

  /**
   * Lets calls finish, ends those that take too long, and closes everything. `Node` already refuses new calls.
   * `lastWork` runs after the calls, while the groups still serve. It must limit its own time, and not reject.
   */
  async close(lastWork?: () => Promise<void>): Promise<void> {
    const { balancer, lag, elections, directory, groups, driver, peers, node } = this.#components;
    this.#components.autopilot?.close();
    balancer.close();
    lag.close();
    elections.close();
    await this.limited(this.#quiet(), node.options.tuning.closeDrainMs);
    await Promise.all(groups.all.map(({ audit }) => audit.comparison.finish()));
    if (lastWork !== undefined) await lastWork();
    await this.#handOver();
    directory.end('CLOSED');
    for (const group of groups.all) group.close();
    peers.absences.isStopping = true;
    await this.limited(
      peers.liveness.stopCleanly(),
      node.options.tuning.heartbeatIntervalMs * CLEAN_STOP_BEATS,
    );
    // Run one more turn of the driver, which sends the last messages.
    await new Promise<void>((resolve) => {
      driver.begin();
      node.clock.defer(() => node.clock.defer(resolve));
    });
    await this.limited(driver.commits.idle(), LAST_WORK_MS);
    this.#components.healing.stop();
    for (const { executor, logRepair } of groups.all) {
      logRepair.stop();
      executor.stop();
    }
    await this.limited(Promise.all(groups.all.map(({ executor }) => executor.whenIdle())), LAST_WORK_MS);
    await this.abandon();
  }

  /** Stops everything at once, without waiting for calls and without handing over. */
  async abandon(): Promise<void> {
    const { balancer, elections, groups, checkpoints, healing, driver, peers, node } = this.#components;
    this.#components.autopilot?.close();
    this.#components.space.close();
    healing.stop();
    balancer.close();
    elections.close();
    peers.liveness.stop();
    driver.commits.stop();
    for (const { executor, logRepair } of groups.all) {
      logRepair.stop();
      executor.stop();
    }
    await this.limited(checkpoints.stop(), LAST_WORK_MS);
    await this.#machinesClosed();
    driver.stop();
    this.#components.links.flush();
    node.deadlines.close();
    // The storage must be closed even if the transport fails to close.
    const closed = await Promise.allSettled([node.transport.close(), node.storage.close()]);
    for (const result of closed) {
      if (result.status === 'rejected')
        node.telemetry.log('error', 'the storage or the transport could not be closed', {
          error: result.reason,
        });
    }
  }

  /**
   * Hands all groups that this node leads over to other nodes, so that they need no elections. If no node takes a
   * group, this node gives up its lead when the group closes.
   */
  async #handOver(): Promise<void> {
    const { groups, node } = this.#components;
    const leaving = groups.all.filter(({ leadership }) => leadership.handOver());
    if (leaving.length === 0) return;
    const { clock } = node;
    const untilMs = clock.monotonicMs() + node.options.tuning.campaignTimeoutMs;
    while (leaving.some((group) => group.leads) && clock.monotonicMs() < untilMs) {
      await sleep(clock, HAND_OVER_CHECK_MS);
    }
  }

  /**
   * Waits a limited time for the machines to close, and warns of those that are still working. Such a machine is closed
   * when its work ends.
   */
  async #machinesClosed(): Promise<void> {
    const { checkpoints, node } = this.#components;
    const mustClose = [...checkpoints.closing.keys()].some((each) => each.mustClose);
    const limitMs = mustClose ? node.options.tuning.executeSilenceMs : 0;
    await this.limited(Promise.all(checkpoints.closing.values()), limitMs);
    for (const { group, waitsFor } of checkpoints.closing.keys()) {
      const { groupIdx } = group;
      const detail = 'the node closes while a state machine is still at work';
      node.telemetry.log('warn', detail, { groupIdx, waitsFor });
    }
  }

  #isQuiet(): boolean {
    return this.#components.groups.all.every((group) => group.calls === 0);
  }

  #quiet(): Promise<void> {
    if (this.#isQuiet()) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onQuiet = resolve;
    });
  }

  /** Waits for `work`, but no longer than `limitMs`. Never rejects. */
  async limited(work: Promise<unknown>, limitMs: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = this.#components.node.clock.setTimer(limitMs, resolve);
      const ended = (): void => {
        timer.cancel();
        resolve();
      };
      work.then(ended, ended);
    });
  }
}
