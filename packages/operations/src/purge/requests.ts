/** What the node that runs a purge asks of the members (packages/operations/README.md, "Purges"). */

export const PURGE_TOPIC = 'purge';

export interface GroupIncarnation {
  readonly groupIdx: number;
  readonly life: number;
}

export interface Survey {
  readonly storageId: string;
  /** The groups that the node runs. It `serves` those to which it can propose. */
  readonly groups: readonly (GroupIncarnation & {
    readonly serves: boolean;
    readonly nodeIds: readonly number[];
  })[];
  /** All groups of the cluster, as far as the node knows. */
  readonly all: readonly GroupIncarnation[];
  /** When the last complete purge of which this process knows was begun, in ms since 1970; or 0. */
  readonly purgedMs: number;
}

/** How far a purge has got in one group. Each step adds to it. */
export interface GroupPlan extends GroupIncarnation {
  /** The log up to here has all that was deleted before the purge. */
  readonly begunAt?: number;
  /** For each machine, the last event that goes. */
  readonly events?: readonly (readonly [smId: number, number: number])[];
  /** The log up to here has the entries of the purge. */
  readonly erasedAt?: number;
}

export type Step = 'prepare' | 'erase' | 'checkpoint' | 'cut';

/** A member does a step once for each `id`, however often it is asked. */
export interface StepRequest {
  readonly step: Step;
  readonly id: string;
  readonly timeoutMs: number;
  /** `timeoutMs` limits only the time without progress. */
  readonly byProgress?: boolean;
  readonly groups: readonly GroupPlan[];
  /** What is newer than this stays. */
  readonly ageMs: number;
  /** The same as a time since 1970, for the log. Infinity if nothing stays. */
  readonly beforeMs: number;
  /** */
  readonly shrink?: boolean;
  /** An operator has asked for the purge, and not the schedule. Absent before 0.12.0. */
  readonly isManual?: boolean;
  /** No member is down. */
  readonly areAllUpgraded: boolean;
  /** Every member has done the earlier steps in all its groups, and every group has a quorum. */
  readonly hasNoProblems: boolean;
}

export interface Problem {
  readonly groupIdx?: number;
  readonly reason: string;
}

export interface StepResult {
  /** The groups for which the step is done. */
  readonly groups: readonly GroupPlan[];
  readonly problems: readonly Problem[];
  /** The paths for `PurgeResult.unpurged`. */
  readonly unproven?: readonly string[];
}

export interface Backup {
  readonly to: string;
  readonly atMs: number;
  /** See `PurgeResult.backupsExpireMs`. Absent if some backups never expire. */
  readonly expiresMs?: number;
}

export interface PurgedBackups {
  oldest(): Promise<Backup | undefined>;
  /** Lets the log archive take what it lacks, if that is quick. Never rejects. */
  flush(): Promise<void> | undefined;
}

interface Exchanges {
  survey: [request: unknown, answer: Survey];
  /**
   * Asks for a step. The answer undefined means that the step is still under way, so ask again. With `byProgress`, its
   * time left in ms says the same.
   */
  step: [request: StepRequest, answer: StepResult | number | undefined];
  /** Tells of a complete purge. Answers with the oldest backup that the node knows. */
  finish: [request: { readonly purgedMs: number }, answer: Backup | undefined];
}

export type PurgeRequest<K extends keyof Exchanges = keyof Exchanges> = {
  [Ask in K]: { readonly ask: Ask } & Exchanges[Ask][0];
}[K];

/** Rejects with UNAVAILABLE or TIMEOUT. */
export type AskMember = <K extends keyof Exchanges>(
  nodeId: number,
  request: PurgeRequest<K> & { readonly ask: K },
  signal?: AbortSignal,
) => Promise<Exchanges[K][1]>;

export const STEPS: readonly unknown[] = ['prepare', 'erase', 'checkpoint', 'cut'] satisfies Step[];

export const isPurgeRequest = (fields: Readonly<Record<string, unknown>>): boolean => {
  const { ask, step, id, timeoutMs, groups, ageMs, beforeMs, purgedMs } = fields;
  if (ask !== 'step') return ask === 'survey' || (ask === 'finish' && typeof purgedMs === 'number');
  return (
    STEPS.includes(step) &&
    typeof id === 'string' &&
    [timeoutMs, ageMs, beforeMs].every((each) => typeof each === 'number') &&
    Array.isArray(groups) &&
    groups.every((each: Partial<GroupIncarnation> | null) => Number.isInteger(each?.groupIdx))
  );
};
