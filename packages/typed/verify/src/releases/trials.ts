/** Ends some processes in their trials, and checks that no trial is repeated without a reason (W11). */

import { SeededRandom } from '@gaios/testkit';
import { violated, type World } from '@gaios/testkit-base/internal';
import type { NodeStatus } from 'gaios';

type SimNode = World['nodes'][number];

const FATAL = { chance: 0.3, countMax: 2 };

interface Trial extends Pick<SimNode, 'nodeId' | 'process' | 'disk'> {
  readonly isFatal: boolean;
  /** How often an operator has had it repeated. */
  readonly repeats: number;
  readonly voters: string;
}

export interface TrialWatchParts {
  readonly seed: number;
  /** Without files, a node cannot remember a fatal trial. */
  readonly hasFiles: boolean;
  /** Whether the release has a migration that can throw. Such a trial is retried. */
  readonly mayFail: (hash: string) => boolean;
  readonly count: (what: string) => void;
}

export class TrialWatch {
  /** Each of the operator's commands allows one more run of a fatal trial. */
  upgrades = 0;
  readonly #parts: TrialWatchParts;
  readonly #random: SeededRandom;
  readonly #last = new Map<string, Trial>();
  /** A stalled replica leaves the trial to the next voter. */
  readonly #stalled = new Set<number>();
  #deaths = 0;
  #violation: string | undefined;

  constructor(parts: TrialWatchParts) {
    this.#parts = parts;
    this.#random = new SeededRandom(parts.seed + 3);
  }

  watch(world: World): void {
    world.watcher.expectedStalls.unshift((nodeId) => (this.#stalled.add(nodeId), false));
    for (const node of world.nodes)
      node.watchdog = () => ({
        unfinished: undefined,
        began: () => {},
        ended: () => {},
        beganOther: ({ kind, name, groupIdx, smId }) => {
          const status = kind === 'migration' && name === 'trial' && node.isUp && node.node?.status();
          if (status) this.#began(world, status, groupIdx, smId);
        },
      });
  }

  /** Not at once, since the node would take the error for that of the migration. @throws SimViolation */
  check(): void {
    if (this.#violation !== undefined) violated('migration', this.#violation);
  }

  #began(world: World, { nodeId, releases, groups }: NodeStatus, groupIdx: number, smId: number): void {
    const { machines = [], members = [] } = groups.find((each) => each.groupIdx === groupIdx) ?? {};
    const { version, pendingSwitch } = machines.find((each) => each.smId === smId) ?? {};
    const hash = releases?.own.hash ?? '';
    this.#parts.count('trial');
    if (pendingSwitch?.error !== undefined || this.#parts.mayFail(hash)) return;
    const what = `release ${hash} on version ${version} of machine ${smId} in group ${groupIdx}`;
    const voters = members.flatMap((each) => (each.role === 'voter' ? each.nodeId : [])).join();
    const last = this.#last.get(what);
    // A request may reach a node after its removal. Nobody asks that node again.
    const isAsked = members.some((each) => each.nodeId === last?.nodeId && each.role === 'voter');
    const isRepeat = last?.voters === voters && isAsked && this.#isRemembered(last, world.node(last.nodeId));
    const repeats = isRepeat && last.isFatal ? last.repeats + 1 : 0;
    if (isRepeat && (!last.isFatal || repeats > this.upgrades))
      this.#violation ??= `node ${nodeId} tries ${what}, which ${last.isFatal ? 'has ended' : 'has passed on'} node ${last.nodeId}`;
    const node = world.node(nodeId);
    const isFatal =
      this.#parts.hasFiles && this.#deaths < FATAL.countMax && this.#random.chance(FATAL.chance);
    this.#last.set(what, { nodeId, process: node.process, disk: node.disk, isFatal, repeats, voters });
    if (!isFatal) return;
    this.#deaths++;
    this.#parts.count('fatal trial');
    world.watcher.tell(nodeId, 'dies in a trial');
    node.die('lost');
    world.clock.setTimer(this.#random.between(20, 2_000), () => node.boot());
  }

  /** The disk remembers a fatal trial, and the process any other. */
  #isRemembered({ isFatal, disk, process }: Trial, node: SimNode): boolean {
    if (isFatal) return node.disk === disk && !node.lost;
    return node.process === process && !this.#stalled.has(node.nodeId);
  }
}
