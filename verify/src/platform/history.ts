/**
 * The configurations of all groups, as the nodes write them to their disks. Checks each bootstrap and each change
 * (verify/README.md, "A cluster that manages itself").
 */

import { decodeConcluded, type Configuration, type Member } from '@gaios/core';
import type { GroupWrite } from '@gaios/sm-base';
import type { Bucket } from './bucket.ts';
import { canaryGroupOf } from './plan.ts';
import type { Program } from './program.ts';
import type { Site } from './site.ts';
import type { Volume } from './volume.ts';

/** The groups of one bootstrap. */
export type Groups = Map<number, Configuration>;

/** Is told of each configuration that a node writes, also of those in a former generation. */
type OnConcluded = (program: Program, groupIdx: number, configuration: Configuration) => void;

export interface Change {
  readonly groupIdx: number;
  readonly movesVote: boolean;
}

export const votersIn = (members: readonly Member[]): Member[] =>
  members.filter(({ role }) => role === 'voter');

/** With more silent members than this, a cluster forgets some early. */
const SILENT_MAX = 32;
/** How long it takes to notice that a node is gone, and to tell a new node. */
const NOTICE_MS = 2_500;

export class History {
  /** By the identity with which the cluster was bootstrapped, oldest first. Each group is in its newest generation. */
  readonly clusters = new Map<number, Groups>();
  readonly changes: Change[] = [];
  /** The disk that an operator is removing. */
  removing: string | undefined;
  /** The volumes whose nodes an operator has removed. */
  readonly removed = new Set<Volume>();
  /** The disks that a repair has put out of the cluster, so that the other groups need not wait for them. */
  readonly #shutOut = new Set<string>();
  /** The history ids of the generations that have given way to another. */
  readonly #overruled = new Set<number>();
  readonly #site: Site;
  readonly #bucket: Bucket;
  readonly #volumes = new Map<string, Volume>();
  /** The last process on each disk. */
  readonly #programs = new Map<string, Program>();
  readonly #clusterOf = new WeakMap<Volume, Groups>();
  readonly #written = new WeakMap<Program, Map<number, Uint8Array>>();
  readonly #onConcluded: OnConcluded;

  constructor(site: Site, bucket: Bucket, onConcluded: OnConcluded) {
    this.#onConcluded = onConcluded;
    this.#bucket = bucket;
    this.#site = site;
  }

  /** The groups of the newest cluster. */
  get groups(): Groups {
    return [...this.clusters.values()].at(-1) ?? new Map<number, Configuration>();
  }

  /** All volumes that have had a disk. */
  get volumes(): Volume[] {
    return [...new Set(this.#volumes.values())];
  }

  groupsOf(volume: Volume): Groups | undefined {
    return this.#clusterOf.get(volume);
  }

  /** The volume on which this disk is or was. */
  volumeOf({ storageId }: Member): Volume | undefined {
    return this.#volumes.get(storageId);
  }

  isIntact(member: Member): boolean {
    const volume = this.volumeOf(member);
    return volume?.disk.storageId === member.storageId && volume.loss === undefined;
  }

  /** The groups in which a majority of the voters' disks is out of service, each with the excuse for that. */
  get lost(): Map<number, string | undefined> {
    const lost = new Map<number, string | undefined>();
    for (const [groupIdx, { members, outgoing = members }] of this.groups)
      for (const voters of [votersIn(members), votersIn(outgoing)]) {
        if (voters.filter((voter) => this.isIntact(voter)).length * 2 > voters.length) continue;
        lost.set(groupIdx, voters.map((voter) => this.volumeOf(voter)?.loss?.excuse).find(Boolean));
      }
    return lost;
  }

  wrote(program: Program, writes: readonly GroupWrite[]): void {
    const written = this.#written.get(program) ?? new Map<number, Uint8Array>();
    this.#written.set(program, written);
    this.#volumes.set(program.volume.disk.storageId, program.volume);
    this.#programs.set(program.volume.disk.storageId, program);
    for (const { groupIdx, meta } of writes) {
      const bytes = meta?.configuration;
      if (bytes === undefined || bytes.length === 0 || written.get(groupIdx) === bytes) continue;
      written.set(groupIdx, bytes);
      const configuration = decodeConcluded(bytes)?.configuration;
      if (configuration !== undefined && configuration.version > 0)
        this.#concluded(program, groupIdx, configuration);
    }
  }

  /** A repair that came too late has given way to this generation. */
  prevails(groupIdx: number, configuration: Configuration): void {
    this.#overruled.add(this.groups.get(groupIdx)?.gid ?? 0);
    this.groups.set(groupIdx, configuration);
    this.#site.tell(`group ${groupIdx} goes on in another generation, with ${describe(configuration)}`);
  }

  /** A new node must be current, and hold the votes that were waiting for it. */
  checkReady({ name, volume, node }: Program): void {
    if (node?.showMembership(0).members.every(({ storageId }) => storageId !== volume.disk.storageId))
      this.#site.fail('ready', `${name} is ready, and has not executed the binding of its disk`);
    const goneMs = this.#site.nowMs - NOTICE_MS;
    volume.reachedMs = goneMs;
    for (const [groupIdx, group] of this.groupsOf(volume) ?? []) {
      const volumes = votersIn(group.members).map((voter) => this.volumeOf(voter));
      if (!volumes.includes(volume) && volumes.some((each) => (each?.loss?.atMs ?? Infinity) < goneMs))
        this.#site.fail('ready', `${name} is ready, although group ${groupIdx} has ${describe(group)}`);
    }
  }

  #concluded(program: Program, groupIdx: number, now: Configuration): void {
    this.#onConcluded(program, groupIdx, now);
    const { formerEras = [] } = now;
    if (groupIdx === 0) {
      const cluster = this.clusters.get(formerEras[0]?.gid ?? now.gid);
      this.#clusterOf.set(program.volume, cluster ?? this.#bootstrapped(program, now));
    }
    const groups = this.#clusterOf.get(program.volume);
    const before = groups?.get(groupIdx);
    const isRepaired = !this.#overruled.has(now.gid) && formerEras.some(({ gid }) => gid === before?.gid);
    const isNext = before === undefined || (now.gid === before.gid && now.version > before.version);
    if (groups === undefined || !(isNext || isRepaired)) return;
    groups.set(groupIdx, now);
    this.#site.tell(`group ${groupIdx} has ${describe(now)}`);
    if (isRepaired && groupIdx === 0) for (const disk of now.formerDisks ?? []) this.#shutOut.add(disk);
    if (before === undefined || isRepaired) return;
    const [old, voters] = [votersIn(before.members), votersIn(now.members)];
    const leaving = old.filter(({ nodeId }) => voters.every((voter) => voter.nodeId !== nodeId));
    this.changes.push({ groupIdx, movesVote: leaving.length > 0 });
    if (voters.length < old.length - leaving.filter(({ storageId }) => storageId === this.removing).length)
      this.#site.fail('fewer voters', `group ${groupIdx} had ${describe(before)}, and has ${describe(now)}`);
    for (const voter of voters)
      if (old.every(({ nodeId }) => nodeId !== voter.nodeId)) this.#checkPromotion(groupIdx, voter);
    // With the placement 'everywhere', a node loses its other replicas no sooner than that of group 0.
    if (groupIdx === 0 || this.#site.plan.isEverywhere) this.#checkMembers(before, now);
  }

  #checkPromotion(groupIdx: number, { storageId }: Member): void {
    const { name, image, volume, isUnwanted } = this.#programs.get(storageId) ?? {};
    if (isUnwanted === true)
      this.#site.fail('stop', `${name} gets a vote in group ${groupIdx} after SIGTERM`);
    if (
      image?.flaw !== undefined &&
      volume?.hasServed === false &&
      groupIdx === canaryGroupOf(this.#site.plan)
    )
      this.#site.fail('bad image', `${name} gets a vote in group ${groupIdx}, which it cannot run`);
  }

  #bootstrapped(program: Program, { gid }: Configuration): Groups {
    const { silentAfterMs } = this.#site.plan.tuning;
    const { arrivedMs = 0, looks, name } = program;
    this.#site.tell(`${name} bootstraps a cluster`);
    // The last look that counts may be a round old, and the first one that is clear takes a round to be acted on.
    const recent = looks.filter(({ atMs }) => atMs <= arrivedMs && atMs >= arrivedMs - 0.9 * silentAfterMs);
    const obstacle =
      recent.length === 0 ? 'it had not looked' : recent.find((look) => look.obstacle)?.obstacle;
    if (obstacle !== undefined)
      this.#site.fail('bootstrap', `${name} has bootstrapped a cluster, although ${obstacle}`);
    // A backup that has come since this node looked is from a cluster that DNS has hidden.
    if (this.#bucket.firstMs < arrivedMs - 2 * silentAfterMs)
      this.#site.fail('bootstrap', `${name} has bootstrapped an empty cluster beside backups`);
    const groups: Groups = new Map();
    this.clusters.set(gid, groups);
    return groups;
  }

  /** Whether a repair has shut the node out, or the node has not applied it. The cluster then does not hear from it. */
  #isLeftBehind(member: Member): boolean {
    const own = this.volumeOf(member)?.historyIdOf(0, member.storageId);
    const { formerEras = [] } = this.groups.get(0) ?? {};
    return this.#shutOut.has(member.storageId) || formerEras.some(({ gid }) => gid === own);
  }

  #checkMembers(before: Configuration, now: Configuration): void {
    const { plan, nowMs } = this.#site;
    const all = ({ members, outgoing = [] }: Configuration): Member[] => [...members, ...outgoing];
    for (const member of now.members)
      if (
        this.removed.has(this.volumeOf(member)!) &&
        all(before).every((each) => each.storageId !== member.storageId)
      )
        this.#site.fail('removal', `node ${member.nodeId} has returned with the folder of a removed node`);
    for (const member of all(before)) {
      if (member.storageId === this.removing || all(now).some(({ nodeId }) => nodeId === member.nodeId))
        continue;
      if (this.#isLeftBehind(member)) continue;
      this.#site.count('forgotten node');
      const silentMs = nowMs - (this.volumeOf(member)?.reachedMs ?? -Infinity);
      if (silentMs < plan.tuning.replaceAfterMs && before.members.length <= SILENT_MAX)
        this.#site.fail('forgotten early', `node ${member.nodeId} was up ${silentMs.toFixed(0)} ms ago`);
    }
  }
}

export const describe = ({ members, outgoing }: Configuration): string => {
  const list = (some: readonly Member[]): string =>
    some.map(({ nodeId, storageId }) => `${nodeId}${storageId === '' ? '?' : ''}`).join(' ');
  const learners = members.filter(({ role }) => role !== 'voter');
  const joint = outgoing === undefined ? '' : ` after ${list(votersIn(outgoing))}`;
  return `voters ${list(votersIn(members))}${joint}${learners.length === 0 ? '' : `, learners ${list(learners)}`}`;
};
