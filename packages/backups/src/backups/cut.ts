/**
 * The cut of a backup: which checkpoint it takes of each group, and from which source. Every kind of backup gets its
 * checkpoints here and nowhere else, also the replacement for one that could not be copied.
 *
 * All checkpoints are made before the first is copied, so that they are close in time. Each group is at an instance of
 * its own. The groups that have messages get theirs within one pause of the deliveries, so that they fit together.
 *
 * A group that is created during the pause joins it. The checkpoint of group 0 says which groups belong to the backup. Each of them needs a checkpoint, or the directory's word
 * that it has been destroyed since. Any other group may be forgotten.
 */

import { isCheckpointId } from '@gaios/checkpoint';
import { awaitsBootstrap } from '@gaios/config-sm/internal';
import { GaiosError, type Clock } from '@gaios/sm-base';
import { type CheckpointInfo, sleep, systemClock } from '@gaios/engine/internal';
import type { DestroyedGroup } from './contents.ts';
import type { SourceGroup } from './requests.ts';
import { eachAtOnce } from '../util/at-once.ts';
import { groupBy, groupsText } from '../util/lists.ts';
import { GROUPS_AT_ONCE, Pause } from './pause.ts';
import type { BackupSource, Directory, RunningCluster } from './ports.ts';

export interface CutOptions {
  readonly sources: readonly BackupSource[];
  /** A group without a new checkpoint does not fail the backup. It gets an older one, or none. */
  readonly partial?: boolean | undefined;
  /** The other groups are left out. Default: all groups. */
  readonly only?: readonly number[] | undefined;
  /** The error for a group that no source has. */
  readonly absent: (groupIdx: number) => GaiosError;
  /** Without it, a group that is created or destroyed meanwhile counts as one that cannot be backed up. */
  readonly running?: RunningCluster | undefined;
  /** If the source is itself a backup, the groups that it lists as destroyed. */
  readonly destroyed?: readonly DestroyedGroup[] | undefined;
  readonly signal: AbortSignal;
  readonly clock?: Pick<Clock, 'setTimer' | 'wallMs'>;
  readonly onWarning?: (text: string) => void;
  /** A source or the pause has failed, and another attempt follows. */
  readonly onRetry?: (groupIdx: number, error: GaiosError) => void;
}

export interface Chosen extends CheckpointInfo {
  readonly source: BackupSource;
}

export interface CutGroup {
  readonly groupIdx: number;
  readonly kind: string | undefined;
  readonly chosen: Chosen | undefined;
  /** Why the group has no checkpoint, or only an older one. */
  readonly problem: string | undefined;
}

interface Candidates extends CutGroup {
  /** Whether the group sends or takes messages. Undefined if no replica serves now, so that nobody has said. */
  readonly hasMessages: boolean | undefined;
  /** The best first. The group stays with a source until that fails. */
  readonly sources: BackupSource[];
  /** The checkpoints that existed before, newest first. */
  readonly older: Chosen[];
  readonly gids: readonly number[];
  /** The error of the last source, once none is left. */
  error?: GaiosError;
  tries: number;
  chosen: Chosen | undefined;
  problem: string | undefined;
}

/** Why the groups with messages need new checkpoints. */
interface Setback {
  readonly groupIdx: number;
  readonly error: GaiosError;
}

type Incarnation = Pick<DestroyedGroup, 'groupIdx' | 'life'>;

type Entry = Directory['entries'][number];

interface Replica extends SourceGroup {
  readonly source: BackupSource;
}

/**
 * The same source may do better next time: its checkpoint was deleted before its turn or is not level, or it has missed
 * the answer to a pause because it loaded a checkpoint.
 */
const WORTH_REPEATING = new Set(['CHECKPOINT_NOT_FOUND', 'CHECKPOINT_AHEAD', 'RESULT_LOST']);
const TRIES = 3;
const PAUSES_MAX = 5;
/** How often one pause takes in new groups. Messages wait all that time. */
const ROUNDS_MAX = 10;
/** How long to wait for a group that is draining, and has given no checkpoint. */
const DRAIN_MS = 30_000;
const POLL_MS = 100;

/**
 * Chooses a checkpoint of each group, such that they fit together. Without `partial`, each method throws a GaiosError
 * rather than leave a group without a new checkpoint.
 */
export class Cut {
  readonly #options: CutOptions;
  readonly #groups = new Map<number, Candidates>();
  /**
   * The groups whose checkpoints must fit together: those that have messages, and then group 0. Empty if no group has
   * messages.
   */
  #together: readonly Candidates[] = [];
  #pauses = 0;
  /** The directory at the end of the last pause, by group. */
  #entriesInPause: ReadonlyMap<number, Entry> = new Map();
  readonly #forgotten = new Map<number, Candidates>();
  /** The groups that were added after group 0 had named them, as `groupIdx/life`. Each gets one such chance. */
  readonly #late = new Set<string>();
  readonly #destroyed = new Map<number, DestroyedGroup>();

  private constructor(options: CutOptions) {
    this.#options = options;
  }

  static async make(options: CutOptions): Promise<Cut> {
    const cut = new Cut(options);
    const replicas = replicasOf(options.sources);
    checkOneCluster(replicas.get(0) ?? []);
    // If no source has anything of a group, `expect` tells whether there is something to back up.
    const populated = [...replicas].flatMap(([groupIdx, some]) => (some.every(isEmpty) ? [] : groupIdx));
    const all = [...new Set([0, ...populated])]
      .toSorted((a, b) => a - b)
      .map((groupIdx) => cut.#add(groupIdx, replicas.get(groupIdx) ?? []));
    const cutOff = all.filter(({ groupIdx }) => lacksQuorum(replicas.get(groupIdx) ?? []));
    if (options.partial === true) for (const group of cutOff) await cut.#takeLocal(group);
    else if (cutOff.length > 0)
      options.onWarning?.(
        `the backup waits for a quorum in ${groupsText(cutOff.map(({ groupIdx }) => groupIdx))}. To save what the nodes have now, make a partial backup (--partial)`,
      );
    if (all.some(({ hasMessages }) => hasMessages)) cut.#together = all.filter(isTogether);
    // Group 0 comes first, because its checkpoint says which groups there are.
    for (const group of all) if (!cut.#together.includes(group)) await cut.#choose(group);
    await cut.#chooseTogether();
    return cut;
  }

  get groups(): readonly CutGroup[] {
    return [...this.#groups.values()].toSorted((a, b) => a.groupIdx - b.groupIdx);
  }

  /** The groups that group 0 has named, and that have been destroyed since. */
  get destroyed(): readonly DestroyedGroup[] {
    return [...this.#destroyed.values()];
  }

  /** Whether the checkpoint of group 0 is new, and the cluster can tell what has happened since. */
  get followsChanges(): boolean {
    return this.#running !== undefined;
  }

  get #running(): RunningCluster | undefined {
    return this.#groups.get(0)?.problem === undefined ? this.#options.running : undefined;
  }

  /**
   * Group 0 has named these groups. Adds those that the cut lacks, unless they have been destroyed since. Resolves with
   * whether other groups have got new checkpoints, too, since they may have exchanged messages with such a group.
   */
  async expect(named: readonly Incarnation[]): Promise<boolean> {
    const missing = named.filter(
      ({ groupIdx }) => !this.#groups.has(groupIdx) && !this.#destroyed.has(groupIdx),
    );
    if (missing.length === 0) return false;
    const replicas = replicasOf((await this.#running?.sources()) ?? []);
    let beginsAgain = false;
    for (const each of missing)
      if (await this.#addLate(each, replicas.get(each.groupIdx) ?? [])) beginsAgain = true;
    if (!beginsAgain) return false;
    this.#together = [...this.#groups.values()]
      .filter(isTogether)
      .toSorted((a, b) => a.groupIdx - b.groupIdx);
    await this.#chooseTogether();
    return true;
  }

  /**
   * The chosen checkpoint of a group could not be copied. Resolves with whether other groups have got new checkpoints, too,
   * since a later one would not fit theirs.
   */
  async replace(groupIdx: number, error: GaiosError): Promise<boolean> {
    const group = this.#groups.get(groupIdx)!;
    await this.#failed(group, error);
    const beginsAgain = group.sources.length > 0 && this.#together.includes(group);
    await (beginsAgain ? this.#chooseTogether({ groupIdx, error }) : this.#choose(group));
    return beginsAgain;
  }

  /** Leaves a group out, because none of its checkpoints fits the others. */
  giveUp(groupIdx: number, error: GaiosError): void {
    const group = this.#groups.get(groupIdx)!;
    this.#lack(group, error);
    group.sources.length = 0;
    group.chosen = undefined;
  }

  /** Drops a group that is gone, or is another incarnation than expected. If group 0 names it, `expect` takes it up again. */
  forget(groupIdx: number): void {
    const group = this.#groups.get(groupIdx)!;
    this.#groups.delete(groupIdx);
    this.#forgotten.set(groupIdx, group);
    group.sources.length = 0;
    group.older.length = 0;
    group.chosen = undefined;
  }

  /** Lets each replica of a group without a quorum save what it has. That counts as an older checkpoint. */
  async #takeLocal(group: Candidates): Promise<void> {
    for (const source of group.sources.splice(0)) {
      try {
        const made = checked(source, await source.checkpoint(group.groupIdx, { local: true }));
        if (!group.older.some((each) => each.source === source && each.id === made.id))
          group.older.push(made);
      } catch (error) {
        this.#options.signal.throwIfAborted();
        if (!(error instanceof GaiosError)) throw error;
        this.#options.onWarning?.(
          `${source.name} cannot make a checkpoint of group ${group.groupIdx}: ${error.message}`,
        );
      }
    }
    group.older.sort((a, b) => b.instanceId - a.instanceId);
    group.problem = 'it had no quorum, so the last writes may be missing';
  }

  /** Resolves with whether the groups with messages need new checkpoints. */
  async #addLate({ groupIdx, life }: Incarnation, found: readonly Replica[]): Promise<boolean> {
    const replicas = this.#late.has(`${groupIdx}/${life}`) ? [] : found;
    this.#late.add(`${groupIdx}/${life}`);
    const before = this.#forgotten.get(groupIdx);
    const destroyed = await this.#destructionOf({ groupIdx, life }, DRAIN_MS);
    if (destroyed === undefined && replicas.length === 0) {
      this.#add(groupIdx, [], before?.error);
      return false;
    }
    const { hasMessages } =
      destroyed === undefined ? candidatesOf(groupIdx, replicas, undefined) : (before ?? {});
    // A group that was given up within the pause has delivered nothing since the others' checkpoints, so they fit without it.
    const entry = this.#entriesInPause.get(groupIdx);
    const wasGivenUp =
      entry !== undefined && (entry.life === life ? entry.state !== 'live' : entry.life > life);
    const beginsAgain = !(destroyed && wasGivenUp) && (hasMessages ?? this.#together.length > 0);
    if (beginsAgain && this.#pauses >= PAUSES_MAX) {
      const detail = `it may have messages, and such groups were created or destroyed during each of ${PAUSES_MAX} attempts`;
      this.#add(groupIdx, [], new GaiosError('CHECKPOINT_INCOMPLETE', detail));
      return false;
    }
    if (destroyed !== undefined) this.#destroyed.set(groupIdx, destroyed);
    else if (beginsAgain) this.#add(groupIdx, replicas);
    else await this.#choose(this.#add(groupIdx, replicas));
    return beginsAgain;
  }

  /** The proof that a group was destroyed, if there is one. While the group is draining, it waits for up to `waitMs`. */
  async #destructionOf({ groupIdx, life }: Incarnation, waitMs: number): Promise<DestroyedGroup | undefined> {
    const { clock = systemClock, signal, destroyed } = this.#options;
    const running = this.#running;
    if (running === undefined)
      return destroyed?.find((each) => each.groupIdx === groupIdx && each.life === life);
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      const { entries, instanceId, nowMs } = await running.directory();
      const entry = entries.find((each) => each.groupIdx === groupIdx);
      if (entry === undefined || entry.life < life) return undefined;
      if (entry.life > life || entry.state === 'destroyed') return { groupIdx, life, instanceId, nowMs };
      if (entry.state === 'live' || waitedMs >= waitMs) return undefined;
      await sleep(clock, POLL_MS);
      signal.throwIfAborted();
    }
  }

  /** Whether a group has failed because it is coming or going. */
  async #isInFlux(group: Candidates): Promise<boolean> {
    const entry = group.groupIdx === 0 ? undefined : (await this.#entries()).get(group.groupIdx);
    return entry !== undefined && (awaitsBootstrap(entry) || isOver(group, entry));
  }

  async #entries(): Promise<ReadonlyMap<number, Entry>> {
    const { entries = [] } = (await this.#running?.directory()) ?? {};
    return new Map(entries.map((entry) => [entry.groupIdx, entry]));
  }

  #add(groupIdx: number, replicas: readonly Replica[], error?: GaiosError): Candidates {
    const isLeftOut = this.#options.only?.includes(groupIdx) === false;
    const group = candidatesOf(groupIdx, isLeftOut ? [] : replicas, replicas[0]?.kind);
    this.#groups.set(groupIdx, group);
    if (isLeftOut) group.problem = 'it was left out on request';
    else if (replicas.length === 0) this.#lack(group, error ?? this.#options.absent(groupIdx));
    return group;
  }

  async #chooseTogether(setback?: Setback): Promise<void> {
    if (this.#together.length === 0) return;
    // Group 0 gets a new checkpoint, which no longer names them.
    this.#destroyed.clear();
    for (let last = setback; ;) {
      if (last !== undefined && this.#pauses >= PAUSES_MAX) {
        const detail = `the backup was attempted ${PAUSES_MAX} times without getting a consistent set of checkpoints. In group ${last.groupIdx}, ${last.error.message}. See \`gaios status\`, and try again`;
        throw new GaiosError('CHECKPOINT_FAILED', detail, { facts: { groupIdx: last.groupIdx } });
      }
      const groupIdx = await this.#chooseInPause();
      if (groupIdx === undefined) return;
      const detail = 'the pause of its messages ended before all checkpoints were made';
      last = { groupIdx, error: new GaiosError('CHECKPOINT_FAILED', detail) };
      if (this.#pauses < PAUSES_MAX) this.#options.onRetry?.(groupIdx, last.error);
    }
  }

  /** Resolves with a group whose pause has not held. */
  async #chooseInPause(): Promise<number | undefined> {
    const { clock = systemClock, signal } = this.#options;
    // A group without a source keeps the older checkpoint that it has got.
    const groups = this.#together.filter(
      (each) => this.#has(each) && (each.sources.length > 0 || this.#pauses === 0),
    );
    const pause = new Pause(`${clock.wallMs()}/${++this.#pauses}`, clock);
    try {
      await this.#pause(pause, groups);
      await this.#chooseOthers(
        pause,
        groups.filter(({ groupIdx }) => groupIdx !== 0),
      );
      // Here group 0 comes last. A group that was created meanwhile may have got messages, and must not go unnoticed.
      if (groups[0]?.groupIdx === 0) await this.#choose(groups[0]);
      this.#entriesInPause = await this.#entries();
    } catch (error) {
      await pause.end().catch(() => {});
      throw error;
    }
    // A group that is being destroyed cannot confirm its pause.
    for (const group of this.#together) {
      const entry = this.#entriesInPause.get(group.groupIdx);
      if (entry !== undefined && this.#has(group) && isOver(group, entry)) this.forget(group.groupIdx);
    }
    const changed = await pause.end();
    signal.throwIfAborted();
    return changed.find(({ sources }) => sources.length > 0)?.groupIdx;
  }

  #has(group: Candidates): boolean {
    return this.#groups.get(group.groupIdx) === group;
  }

  #pause(pause: Pause, groups: readonly Candidates[]): Promise<void> {
    return eachAtOnce(
      groups.filter(({ hasMessages }) => hasMessages !== false),
      GROUPS_AT_ONCE,
      (group) => this.#ask(group, (source) => pause.add(group, source)),
    );
  }

  /**
   * Chooses checkpoints of the paused groups, and of those that are created meanwhile. A new group that has taken no message
   * is as good as paused from the start. As a rule it has taken none, because a pause also holds back the first message of
   * a channel. If it has, the checkpoint of the sender may lack that message, so all checkpoints are made again.
   */
  async #chooseOthers(pause: Pause, paused: Candidates[]): Promise<void> {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const added = await this.#addNew();
      if (round > 0 && added.length === 0) return;
      await this.#pause(pause, added);
      const areOthersDue = round === 0 || added.some((group) => pause.hasTaken(group));
      const others = paused.filter(({ sources }) => areOthersDue && (round === 0 || sources.length > 0));
      await eachAtOnce([...added, ...others], GROUPS_AT_ONCE, (group) => this.#choose(group));
      paused.push(...added);
    }
  }

  /** Adds the groups that have begun to run since the cut last looked, and returns them. */
  async #addNew(): Promise<Candidates[]> {
    const entries = [...(await this.#entries()).values()].filter((entry) => {
      const known = this.#groups.get(entry.groupIdx);
      const isKnown = known?.gids.every((gid) => gid === 0 || gid === entry.gid) === true;
      return entry.state === 'live' && entry.life > 0 && !isKnown;
    });
    const all = replicasOf(entries.length === 0 ? [] : ((await this.#running?.sources()) ?? []));
    const added = entries.flatMap(({ groupIdx, gid }) => {
      const replicas = all.get(groupIdx)?.filter((each) => each.gid === gid) ?? [];
      if (!replicas.some(isSound)) return [];
      if (this.#groups.has(groupIdx)) this.forget(groupIdx);
      return this.#add(groupIdx, replicas);
    });
    this.#together = [...this.#together, ...added.filter(isTogether)];
    return added;
  }

  async #choose(group: Candidates): Promise<void> {
    await this.#ask(group, async (source) => {
      group.chosen = checked(source, await source.checkpoint(group.groupIdx));
    });
    if (group.sources.length === 0) group.chosen = group.older.shift();
  }

  /** Tries the sources of a group until one succeeds, or none is left. */
  async #ask(group: Candidates, act: (source: BackupSource) => Promise<void>): Promise<void> {
    for (let source = group.sources[0]; source !== undefined; source = group.sources[0]) {
      this.#options.signal.throwIfAborted();
      try {
        return await act(source);
      } catch (error) {
        this.#options.signal.throwIfAborted();
        if (!(error instanceof GaiosError)) throw error;
        await this.#failed(group, error);
      }
    }
  }

  async #failed(group: Candidates, error: GaiosError): Promise<void> {
    if (group.sources.length === 0) return;
    if (!WORTH_REPEATING.has(error.code) || ++group.tries >= TRIES) group.sources.shift();
    if (group.sources.length > 0) return this.#options.onRetry?.(group.groupIdx, error);
    group.error = error;
    if (await this.#isInFlux(group)) this.forget(group.groupIdx);
    else this.#lack(group, error);
  }

  #lack(group: Candidates, { code, message, facts }: GaiosError): void {
    const { groupIdx } = group;
    group.problem = message.replace(/^group \d+: /, '');
    if (this.#options.partial === true) return;
    const detail = `group ${groupIdx} cannot be backed up: ${group.problem}`;
    throw new GaiosError(code, detail, { facts: { ...facts, groups: [groupIdx] } });
  }
}

const replicasOf = (sources: readonly BackupSource[]): ReadonlyMap<number, Replica[]> => {
  const replicas = sources.flatMap((source) => source.groups.map((group) => ({ source, ...group })));
  return groupBy(replicas, ({ groupIdx }) => groupIdx);
};

const isTogether = ({ groupIdx, hasMessages }: Candidates): boolean =>
  hasMessages !== false || groupIdx === 0;

/** Whether the incarnation that the cut knows is destroyed, or is being destroyed. */
const isOver = ({ gids }: Candidates, { state, life, gid }: Entry): boolean =>
  state !== 'live' || (life > 0 && !gids.includes(gid));

const isEmpty = ({ gid, state }: Replica): boolean => gid === 0 && state === 'joining';

const isSound = ({ state, isSuspect }: Replica): boolean => state === 'running' && isSuspect !== true;

const lacksQuorum = (replicas: readonly Replica[]): boolean =>
  replicas.some(isSound) && replicas.filter(isSound).every((replica) => replica.lacksQuorum === true);

const candidatesOf = (
  groupIdx: number,
  replicas: readonly Replica[],
  kind: string | undefined,
): Candidates => ({
  groupIdx,
  kind,
  hasMessages:
    replicas.some(({ hasMessages }) => hasMessages) || (replicas.some(isSound) ? false : undefined),
  sources: replicas.toSorted((a, b) => Number(isSound(b)) - Number(isSound(a))).map(({ source }) => source),
  older: replicas
    .flatMap(({ source, checkpoints }) => checkpoints?.stored.map((each) => ({ source, ...each })) ?? [])
    .filter(({ id }) => isCheckpointId(id))
    .toSorted((a, b) => b.instanceId - a.instanceId),
  gids: replicas.map(({ gid }) => gid),
  tries: 0,
  chosen: undefined,
  problem: undefined,
});

/** The id becomes the name of a folder. */
const checked = (source: BackupSource, info: CheckpointInfo | undefined): Chosen => {
  if (typeof info?.id === 'string' && isCheckpointId(info.id)) return { ...info, source };
  throw new GaiosError('CHECKPOINT_FAILED', `${source.name} did not answer with a checkpoint`);
};

const checkOneCluster = (ofGroup0: readonly Replica[]): void => {
  if (new Set(ofGroup0.map(({ gid }) => gid).filter((gid) => gid !== 0)).size <= 1) return;
  const detail =
    'the nodes belong to different clusters: they have different gids for group 0 (`gaios status`)';
  throw new GaiosError('INVALID_ARGUMENT', detail);
};
