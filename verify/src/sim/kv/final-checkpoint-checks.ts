/**
 * Final checks of a run with checkpoints. Every state machine must equal a replay of the whole history. All replicas of
 * a group take a checkpoint at the same instance, and compare them. Every stored checkpoint must match its hashes. A
 * damaged checkpoint may remain until somebody needs it, but no node may take it for whole.
 */

import {
  hashOf,
  SimViolation,
  violated,
  type CheckpointPlan,
  type SimNode,
  type World,
} from '@gaios/testkit-base/internal';
import type { Node } from 'gaios/engine';
import { KvState } from './state.ts';

/** Time until the operator repeats its request, ms. */
const RETRY_MS = 300;
/** Longer than the largest checkpoint takes on the slowest disk, because a repeated request starts again. */
const TIMEOUT_MS = 60_000;

export class FinalCheckpointChecks {
  readonly #world: World;
  readonly #plan: CheckpointPlan;
  /** For each group, the instance of the checkpoint that all members must have. */
  readonly #wanted = new Map<number, number>();
  /** The result of reading each checkpoint, by `node/group/id`. */
  readonly #verified = new Map<string, 'under way' | 'whole' | 'damaged'>();

  constructor(world: World, plan: CheckpointPlan) {
    this.#world = world;
    this.#plan = plan;
  }

  begin(): void {
    for (const groupIdx of this.#groups) this.#ask(groupIdx);
  }

  isDone(): boolean {
    return this.#groups.every((groupIdx) => {
      const instanceId = this.#wanted.get(groupIdx);
      return (
        instanceId !== undefined &&
        this.#membersOf(groupIdx).every((node) => this.#has(node, groupIdx, instanceId))
      );
    });
  }

  complaint(): string {
    const wanted = [...this.#wanted].map(([groupIdx, instanceId]) => `${groupIdx}/${instanceId}`).join(' ');
    const has = this.#groups.map(
      (groupIdx) => `group ${groupIdx}: ${this.#membersOf(groupIdx).map(textOf(groupIdx)).join('; ')}`,
    );
    return `checkpoints wanted: ${wanted}\n${has.join('\n')}`;
  }

  /** Checks that checkpoint and log together give the same state as a full replay. */
  check(): void {
    for (let groupIdx = 0; groupIdx < this.#world.groupCount; groupIdx++) {
      const expected = this.#replayed(groupIdx);
      for (const { incarnation, nodeId, checkpoints } of this.#world.living) {
        if (!this.#world.roster.isMember(nodeId, groupIdx)) continue;
        for (const recorder of checkpoints.witnesses.get(groupIdx) ?? []) {
          const state = recorder.state(groupIdx);
          const replayed = expected.get(recorder.smId) ?? state;
          if (state === replayed) continue;
          violated(
            'checkpoint',
            `machine ${recorder.smId} of ${incarnation}/${groupIdx} has state ${state}, but a replay gives ${replayed}`,
          );
        }
      }
    }
  }

  #replayed(groupIdx: number): ReadonlyMap<number, string> {
    const states = new Map<number, KvState>();
    for (const { smId = 0, value } of this.#world.watcher.operations.history(groupIdx)) {
      const state = states.get(smId) ?? new KvState();
      states.set(smId, state);
      state.execute(Buffer.from(value, 'latin1'));
    }
    return new Map([...states].map(([smId, state]) => [smId, String(hashOf(state.digest()))]));
  }

  /** The groups whose machines all offer checkpoints. */
  get #groups(): number[] {
    const { machines } = this.#plan;
    return Array.from({ length: this.#world.groupCount }, (_, groupIdx) => groupIdx).filter(
      (groupIdx) => !(machines[groupIdx % machines.length] ?? []).includes('plain'),
    );
  }

  #membersOf(groupIdx: number): SimNode[] {
    const { living, roster } = this.#world;
    return living.filter((node) => roster.isMember(node.nodeId, groupIdx));
  }

  #ask(groupIdx: number): void {
    const { clock, roster, watcher } = this.#world;
    const again = (): void => void clock.setTimer(RETRY_MS, () => this.#ask(groupIdx));
    const at = this.#membersOf(groupIdx).find((node) => node.isUp && roster.isBound(node, groupIdx));
    if (at?.node === undefined) return again();
    const made = ({ instanceId }: { readonly instanceId: number }): void => {
      watcher.tell(at.nodeId, `all replicas of group ${groupIdx} take checkpoint ${instanceId}`);
      this.#wanted.set(groupIdx, instanceId);
    };
    at.node.checkpoint(groupIdx, { timeoutMs: TIMEOUT_MS }).then(made, again);
  }

  /** Whether the node has the wanted checkpoint or a later one, whole, and all of its checkpoints have been read. */
  #has({ nodeId, node }: SimNode, groupIdx: number, wanted: number): boolean {
    const stored = storedBy(node, groupIdx);
    for (const { id } of stored) this.#verify(nodeId, groupIdx, id);
    const found = stored.map(({ id }) => this.#verified.get(`${nodeId}/${groupIdx}/${id}`));
    const hasWanted = stored.some(({ instanceId }, at) => instanceId >= wanted && found[at] === 'whole');
    return hasWanted && !found.includes('under way');
  }

  #verify(nodeId: number, groupIdx: number, id: string): void {
    const name = `${nodeId}/${groupIdx}/${id}`;
    const { watcher } = this.#world;
    const { node, disk } = this.#world.node(nodeId);
    if (node === undefined || this.#verified.has(name)) return;
    this.#verified.set(name, 'under way');
    const isDamaged = (): boolean => disk.isDamagedCheckpoint(groupIdx, id);
    const whole = (): void => {
      if (isDamaged())
        watcher.fail(new SimViolation('checkpoint', `${name} is damaged, and taken for whole`));
      this.#verified.set(name, 'whole');
    };
    node.verifyCheckpoint(groupIdx, id).then(whole, (error: unknown) => {
      const isGone = !storedBy(node, groupIdx).some((each) => each.id === id);
      if (isGone) this.#verified.set(name, 'whole');
      else if (isDamaged()) this.#verified.set(name, 'damaged');
      else watcher.fail(error);
    });
  }
}

/** A member may not run the group yet. */
const storedBy = (node: SimNode['node'], groupIdx: number): ReturnType<Node['listCheckpoints']> =>
  node?.status().groups.some((each) => each.groupIdx === groupIdx) === true
    ? node.listCheckpoints(groupIdx)
    : [];

const textOf =
  (groupIdx: number) =>
  ({ nodeId, node }: SimNode): string =>
    `node ${nodeId}: ${JSON.stringify(storedBy(node, groupIdx))}`;
