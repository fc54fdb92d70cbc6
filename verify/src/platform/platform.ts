/** One run: the platform, its pods, their callers, and the checks that watch them. */

import type { Member } from '@gaios/core';
import type { GroupWrite } from '@gaios/sm-base';
import type { Node } from 'gaios/engine';
import { Bucket } from './bucket.ts';
import { Callers } from './callers.ts';
import { Controller } from './controller.ts';
import { Generations } from './recovery/generations.ts';
import { describe, History, votersIn } from './history.ts';
import { JournalWriters } from './recovery/journal-writers.ts';
import { Network } from './network.ts';
import type { Pod } from './pod.ts';
import type { Application, Program, Surroundings } from './program.ts';
import type { Site } from './site.ts';
import type { Volume } from './volume.ts';

/** After this long without a fault, a process that runs is in touch with its cluster, or has learned that it is out. */
const IN_TOUCH_MS = 12_000;
const LOOK_MS = 500;

export class Platform implements Surroundings {
  readonly site: Site;
  readonly network: Network;
  readonly bucket: Bucket;
  readonly controller: Controller;
  readonly history: History;
  readonly generations: Generations;
  readonly callers: Callers;
  readonly writers: JournalWriters;
  readonly application: Application | undefined;
  /** The groups that the last plan of a repair has called lost. */
  withoutCopy: readonly number[] = [];
  /** Each says whether it keeps two hosts apart. */
  readonly cuts = new Set<(a: number, b: number) => boolean>();

  constructor(site: Site, makeApplication?: (platform: Platform) => Application) {
    this.site = site;
    this.network = new Network(site);
    this.bucket = new Bucket(site.clock);
    this.controller = new Controller(this);
    this.history = new History(site, this.bucket, (...seen) => this.generations.concluded(...seen));
    this.generations = new Generations(this);
    this.writers = new JournalWriters(this, this.generations);
    this.application = makeApplication?.(this);
    this.callers = new Callers(site, this.network, this.controller, this.application);
    site.every(LOOK_MS, () => {
      for (const { volume, startedMs, isEnding } of this.programs)
        if (!isEnding && site.nowMs - Math.max(startedMs, site.disturbedMs) >= IN_TOUCH_MS)
          // The last heartbeat is a little older.
          volume.reachedMs = site.nowMs - LOOK_MS;
    });
  }

  get pods(): readonly Pod[] {
    return this.controller.pods;
  }

  get programs(): Program[] {
    return this.pods.flatMap(({ program }) => program ?? []);
  }

  get nodes(): Node[] {
    return this.programs.flatMap(({ node, isEnding }) => (isEnding ? [] : (node ?? [])));
  }

  /** The state of everything, for the trace of a run that has failed. */
  get lines(): string[] {
    return [
      ...Array.from(this.history.groups, ([groupIdx, each]) => `group ${groupIdx} has ${describe(each)}`),
      ...this.pods.map(({ name, volume, program }) => {
        const { autopilot, notices } = program?.node?.status() ?? {};
        const reasons = program?.node?.readiness().reasons.map(({ text }) => text);
        return `${name} (${volume.disk.nodeId}): ${JSON.stringify({ autopilot, notices, reasons })}`;
      }),
    ];
  }

  isCut(a: number, b: number): boolean {
    for (const cut of this.cuts) if (cut(a, b)) return true;
    return false;
  }

  mayBeNeeded(volume: Volume): boolean {
    const { site, history, pods } = this;
    const staying = pods.flatMap((pod) => (pod.program && pod.terminatedMs === undefined ? pod.volume : []));
    const sides = [...history.groups.values()].flatMap(({ members, outgoing = [] }) => [members, outgoing]);
    const needs = (side: readonly Member[]): boolean => {
      const volumes = votersIn(side).map((voter) => history.volumeOf(voter));
      return (
        volumes.includes(volume) &&
        staying.filter((each) => volumes.includes(each)).length * 2 <= volumes.length
      );
    };
    return site.nowMs < site.disturbedMs + IN_TOUCH_MS || sides.some(needs);
  }

  wrote(program: Program, writes: readonly GroupWrite[]): void {
    for (const { groupIdx, drop } of writes) if (drop === true) this.generations.drops(program, groupIdx);
    this.history.wrote(program, writes);
    this.network.addresses.check(this.history.groupsOf(program.volume) ?? [], (member) =>
      this.history.volumeOf(member),
    );
    // Whether the second bootstrap was right has been checked. What the callers see from now on proves nothing.
    if (this.history.clusters.size > 1) this.callers.stop();
  }

  joined(program: Program): void {
    this.history.checkReady(program);
  }

  end(): void {
    this.callers.stop();
    for (const program of this.programs) program.kill();
  }
}
