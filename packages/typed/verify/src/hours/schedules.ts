/** Checks that a calm cluster keeps its schedules, so that nothing piles up (verify/README.md, "Long runs"). */

import type { MachineReplica } from '@gaios/machine';
import { violated, type World } from '@gaios/testkit-base/internal';
import type { NodeStatus } from 'gaios';
import { replicasIn } from '../harness/replicas.ts';
import type { Calm } from './calm.ts';

export interface Schedules {
  readonly backups: { readonly everyMs: number; readonly keep: number; readonly logEveryMs: number };
  readonly purges: { readonly everyMs: number; readonly olderThanMs: number };
}

/** The task of one interval may run at its beginning, and that of the next at its end. */
const INTERVALS = 2;
/** The destination fails now and then, and a writer of the archive waits for its turn. */
const LOG_INTERVALS = 12;
const KEY_TABLES = ['idempotency keys', 'purged idempotency keys'];

export class ScheduleChecker {
  readonly #world: World;
  readonly #schedules: Schedules;
  readonly #calm: Calm;
  readonly #count: (what: string) => void;
  /** The last operation of each group at each look, back to the newest look that a purge must have covered. */
  readonly #looks: { readonly atMs: number; readonly upTo: readonly number[] }[] = [];

  constructor(world: World, schedules: Schedules, calm: Calm, count: (what: string) => void) {
    this.#world = world;
    this.#schedules = schedules;
    this.#calm = calm;
    this.#count = count;
  }

  /** @throws SimViolation */
  look(): void {
    const { living, watcher, nowMs } = this.#world;
    const { backups, purges } = this.#schedules;
    const upTo = watcher.logs.map((_, idx) => watcher.operations.history(idx).at(-1)?.instanceId ?? 0);
    const purgedMs = nowMs - INTERVALS * purges.everyMs - purges.olderThanMs;
    this.#looks.push({ atMs: nowMs, upTo });
    while ((this.#looks[1]?.atMs ?? Infinity) <= purgedMs) this.#looks.shift();
    const statuses = living.flatMap(({ node, isUp }) => (isUp && node?.status()) || []);
    if (this.#calm.hasLasted(INTERVALS * backups.everyMs)) this.#checkBackups(statuses);
    if (!this.#calm.hasLasted(INTERVALS * purges.everyMs)) return;
    const [old] = this.#looks;
    if (old !== undefined && old.atMs <= purgedMs) this.#checkPurged(statuses, old.upTo);
    for (const groupIdx of upTo.keys())
      for (const replica of replicasIn(this.#world, groupIdx)) this.#checkExpired(replica, groupIdx);
  }

  /** H2 */
  #checkBackups(statuses: readonly NodeStatus[]): void {
    const { everyMs, logEveryMs } = this.#schedules.backups;
    this.#count('backups on schedule');
    for (const { nodeId, backups } of statuses) {
      const isLate =
        (backups?.last?.ageMs ?? Infinity) > INTERVALS * everyMs ||
        (backups?.log?.restorable?.ageMs ?? Infinity) > LOG_INTERVALS * logEveryMs;
      if (isLate) violated('schedules', `the backups of node ${nodeId} are late: ${JSON.stringify(backups)}`);
    }
  }

  /** H3 */
  #checkPurged(statuses: readonly NodeStatus[], upTo: readonly number[]): void {
    this.#count('purges on schedule');
    for (const { nodeId, groups } of statuses)
      for (const { groupIdx, minChosen, checkpoints } of groups) {
        const oldest = Math.min(minChosen, checkpoints?.stored[0]?.instanceId ?? Infinity);
        if (oldest > (upTo[groupIdx] ?? 0) || upTo[groupIdx] === 0) continue;
        const notices = statuses.flatMap((each) => each.notices).join('; ');
        violated('schedules', `no purge has taken ${groupIdx}/${oldest} from node ${nodeId}. ${notices}`);
      }
  }

  /** H4 */
  #checkExpired(replica: MachineReplica, groupIdx: number): void {
    const { nowMs, limits, strict } = replica.header(groupIdx);
    if (strict === undefined) return;
    const expiries = replica.read(groupIdx, (store) => [
      ['a session', (store.oldestSession()?.usedMs ?? Infinity) + limits.sessionTtlMs] as const,
      ...KEY_TABLES.flatMap((name) => store.table<{ readonly expiresMs: number }>(name).first(1)).map(
        ({ expiresMs }) => ['an idempotency key', expiresMs] as const,
      ),
    ]);
    for (const [what, expiresMs] of expiries)
      if (nowMs - expiresMs > INTERVALS * this.#schedules.purges.everyMs)
        violated('schedules', `group ${groupIdx} has ${what} that expired ${nowMs - expiresMs} ms ago`);
  }
}
