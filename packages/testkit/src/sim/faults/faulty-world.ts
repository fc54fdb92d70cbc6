/**
 * The simulated world as a fault sees it. The simulator's classes implement these interfaces, and document the members.
 * Add a member here only if a fault needs it.
 */

import type { Configuration } from '@gaios/core';
import type { ClientListener, ClientsOptions } from '@gaios/services/internal';
import type { Clock, FileSystem, Slices, StateMachine } from '@gaios/sm-base';
import type {
  ChangeOptions,
  GroupStatus,
  Membership,
  MembershipOperation,
  Node,
  NodeAddress,
  NodeOptions,
} from 'gaios/engine';
import type { CommitFault, MemoryDisk, UnderWay } from '../../ports/memory-disk.ts';
import type { MemoryVolume } from '../../ports/memory-files.ts';
import type { LinkBehaviour } from '../../ports/memory-transport.ts';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import type { VirtualClock } from '../../ports/virtual-clock.ts';
import type { ChangeCounts } from '../cluster/operator.ts';
import type { KeptState } from '../machine/disk.ts';

export type Undo = () => void;

export interface FaultyWorld {
  readonly clock: VirtualClock;
  readonly nowMs: number;
  /** Random stream for the choices that a fault makes while it runs. */
  readonly random: SeededRandom;
  readonly links: FaultyLinks;
  readonly nodeIds: readonly number[];
  readonly groupCount: number;
  readonly voters: number;
  /** How long nodes support a peer, and how often they send heartbeats, ms. */
  readonly supportMs: number;
  readonly heartbeatMs: number;
  node(nodeId: number): FaultyNode;
  /** The node that leads the group; 0 if there is none. */
  leaderOf(groupIdx: number): number;
  /** Number of requested transfers of the leadership. */
  handOversAsked: number;
  /** Fails the run, because of an error that no fault explains. */
  complain(error: unknown): void;
  /** Whether a quorum survives the loss of this node now. */
  mayLose(nodeId: number): boolean;
  /** Whether there are spare machines or moves, so that the membership changes and new disks are bound. */
  readonly changes: boolean;
  readonly roster: MemberRecords;
  readonly operator: ChangeRequests;
  /** Set in runs with `moves`. */
  readonly mover: MoveRequests | undefined;
  /** Whether the `execute` of this machine changes only memory, so that a fault may make it throw. */
  mayThrow(machine: StateMachine): boolean;
  /** Lets a node move a slot that clients use. `choice` decides the slot and its destination. False if none can move. */
  moveSlot(nodeId: number, choice: number, pauseMs: number): boolean;
  /**
   * Remembers what the checkers know about the disk of a node. The returned functions tell them that the disk holds
   * this again.
   */
  snapshotLogs(node: FaultyNode): readonly (() => void)[];
  /** Records the faults that explain why a checkpoint fails. */
  readonly checkpoints: CheckpointChecks;
  /** Disks that were rolled back and are running, by storageId. */
  readonly copies: Map<string, OutdatedDisk>;
  /** Whether this disk has stored a configuration in which its node alone is a quorum. */
  wasAlone(disk: FaultyDisk): boolean;
}

export interface FaultyLinks {
  corrupted: number;
  version: number;
  readonly isDisturbed: boolean;
  cut(a: number, b: number): Undo;
  block(from: number, to: number): Undo;
  behave(from: number, to: number, behaviour: Partial<LinkBehaviour>): Undo;
  corrupt(from: number, to: number, rate: number): Undo;
  isClear(a: number, b: number): boolean;
}

// One machine

export interface FaultyNode {
  readonly nodeId: number;
  readonly incarnation: string;
  readonly isUp: boolean;
  readonly isSound: boolean;
  readonly isImpaired: boolean;
  readonly disk: FaultyDisk;
  readonly formerDisks: FaultyDisk[];
  readonly machineClock: FaultyClock;
  readonly checkpoints: FaultyVolume;
  process: FaultyProcess | undefined;
  node: Node | undefined;
  members: readonly NodeAddress[];
  disks: number;
  incarnations: number;
  off: boolean;
  isAway: boolean;
  lost: boolean;
  suspect: boolean;
  crashAt: { readonly commit: number; readonly underWay: UnderWay } | undefined;
  strayRate: number;
  supportMs: number | undefined;
  holdsUpgrades: boolean;
  watchdog: (() => NonNullable<NodeOptions['ports']>['watchdog']) | undefined;
  clientPort:
    | { readonly options: ClientsOptions; listener(process: FaultyProcess): ClientListener; crash(): void }
    | undefined;
  boot(): void;
  close(): void;
  crash(underWay?: UnderWay): void;
  die(underWay: UnderWay): void;
  dieAfter(calls: number, underWay?: UnderWay): void;
  lose(): void;
  sleep(): void;
  wake(): void;
  mount(disk?: FaultyDisk): FaultyDisk;
  copyOfDisk(): FaultyDisk;
  status(groupIdx: number): GroupStatus | undefined;
  membership(groupIdx: number): Membership | undefined;
  holdsLease(groupIdx: number): boolean;
}

export interface FaultyProcess {
  costMs: number;
  machineMs: number;
  machineWaitMs: number;
  readonly isDead: boolean;
  readonly isHindered: boolean;
  pause(ms: number): void;
  resume(): void;
  sleep(): void;
  wake(): void;
  dieAfter(calls: number): void;
  kill(): void;
  call(): boolean;
  enter(callback: () => void): void;
}

export interface FaultyClock {
  jumps: number;
  sleeps: number;
  furthestAheadMs: number;
  furthestBehindMs: number;
  readonly isSound: boolean;
  readonly isAsleep: boolean;
  wallMs(): number;
  monotonicMs(): number;
  of(process: FaultyProcess): Clock;
  setRate(rate: number): void;
  setWallOffset(ms: number): void;
  jump(ms: number): void;
  work(ms: number): number;
  sleep(): void;
  wake(): void;
}

export interface FaultyDisk extends MemoryDisk {
  broken: CommitFault['code'] | undefined;
  slowness: number;
  fileFailures: number;
  volume: MemoryVolume | undefined;
  readonly kept: Map<string, KeptState>;
  readonly databases: Map<string, FaultyDatabase>;
  readonly hasDamagedFiles: boolean;
  checkpoints(groupIdx: number): number[];
  loseFiles(): void;
  damageFile(path: string, position: number): boolean;
  isDamaged(path: string): boolean;
  isDamagedCheckpoint(groupIdx: number, id: string): boolean;
}

interface FaultyDatabase {
  readonly path: string;
  copy(options?: { losesLog?: boolean | undefined }): FaultyDatabase;
}

interface OutdatedDisk {
  isKnownBy(disk: MemoryDisk): boolean;
  warn(disk: MemoryDisk): string | undefined;
}

// Checkpoints

interface FaultyVolume {
  readonly trouble: FaultyTransfers;
  readonly scarcity: { shortTransfers: number; noDescriptors: boolean };
  readonly witnesses: Map<number, readonly RecordedMachine[]>;
  readonly isImpaired: boolean;
  files: FaultyFiles | undefined;
  machinesFail: boolean;
  lacksFiles: boolean;
  loadMs: number;
  open(process: FaultyProcess): FaultyFiles | undefined;
  holdThread(): Promise<unknown> | undefined;
  dieAtFile(operations: number, underWay: UnderWay): void;
}

interface FaultyFiles extends FileSystem {
  transferred(length: number): number;
  run<T>(work: () => Promise<T>): Promise<T>;
}

interface FaultyTransfers {
  rates: Readonly<Record<'lost' | 'doubled' | 'late' | 'changed', number>>;
  diesOf: number;
  changed: number;
  leaves(payload: Uint8Array, send: (payload: Uint8Array) => void): void;
  arrives(payload: Uint8Array, take: () => void): void;
  end(): void;
}

interface RecordedMachine extends StateMachine {
  throwsLeft: number;
  readonly isRecovering: boolean;
  readonly inner: StateMachine;
  works: () => void;
  beginSnapshot?: unknown;
  loadCheckpoint?: (
    groupIdx: number,
    bytes: AsyncIterable<Uint8Array>,
    instanceId: number,
    slices?: Slices,
  ) => unknown;
  beforePropose(groupIdx: number, value: Uint8Array): Uint8Array;
  getCheckpointInstanceId(groupIdx: number): number;
  state(groupIdx: number): string;
}

type Excuse = 'chunks' | 'damage' | 'files' | 'fork' | 'machines' | 'pages' | 'purge';

interface CheckpointChecks {
  isOn: boolean;
  readonly counts: Record<'made' | 'sent' | 'installed' | 'failed' | 'cleanings', number>;
  readonly excuses: {
    give(kind: Excuse, nodeId: number, groupIdx?: number): void;
    has(kind: Excuse, nodeIds: readonly number[], groupIdx: number): boolean;
  };
}

// Membership

type NodeIds = readonly number[];

interface MemberRecords {
  keepsAllInGroup0: boolean;
  readonly isFounded: boolean;
  configuration(groupIdx: number): Configuration;
  joining(nodeId: number): NodeAddress[];
  isMember(nodeId: number, groupIdx: number): boolean;
  isNeeded(nodeId: number): boolean;
  isBound(node: FaultyNode, groupIdx: number): boolean;
  isUnbound(node: FaultyNode): boolean;
  isLost(node: FaultyNode, groupIdx: number): boolean;
  isFormer(node: FaultyNode, groupIdx: number): boolean;
  isFormerDisk(storageId: string): boolean;
  mayReturn(node: FaultyNode, groupIdx: number): boolean;
  mayLose(nodeId: number): boolean;
  mayVote(groupIdx: number, voters: NodeIds): boolean;
  staysInGroup0(nodeId: number): boolean;
  keepsDirectory(groupIdx: number, voters: NodeIds, leaving: NodeIds): boolean;
  strandsMember(groupIdx: number, change: Readonly<Record<'joining' | 'leaving', NodeIds>>): boolean;
  want(
    groupIdx: number,
    voters: NodeIds,
    leaving?: NodeIds,
    joining?: NodeIds,
  ): (fromVersion: number) => void;
  forgot(nodeId: number): void;
}

export interface ChangeRequest {
  readonly groupIdx: number;
  readonly operation: MembershipOperation;
  readonly at: FaultyNode;
  readonly options: ChangeOptions;
  readonly way?: 'leave' | 'changeAllGroups' | 'move';
  readonly ended?: (isDone: boolean) => void;
}

interface ChangeRequests {
  readonly counts: ChangeCounts;
  readonly open: number;
  ask(request: ChangeRequest): boolean;
  setUp(node: FaultyNode): void;
  look(): void;
}

export interface MoveRequests {
  readonly open: string[];
  votersOf(groupIdx: number): NodeIds;
  move(groupIdx: number, voters: NodeIds, timeoutMs: number): void;
  finish(): void;
  giveUp(): void;
}
