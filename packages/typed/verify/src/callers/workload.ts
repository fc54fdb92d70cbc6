/** Clients of several subjects, whose tokens keep expiring. An operation of the scenario starts a task of one of them. */

import { CallError } from '@gaios/client';
import type { WireRequest } from '@gaios/proto/client';
import type { SeededRandom } from '@gaios/testkit';
import { drawScenario } from '@gaios/testkit/sim';
import type { RunOptions, Scenario, ScenarioOptions } from '@gaios/testkit/sim';
import { violated, type Outsiders, type World } from '@gaios/testkit-base/internal';
import { Host, hostFaults, openClientPorts } from '@gaios/verify/harness/host';
import { HostWorkload, type TaskParts } from '@gaios/verify/harness/host-workload';
import type { WorkloadReport } from '@gaios/verify/harness/run';
import { runWithOutsiders } from '@gaios/verify/sim/run';
import type { ClientsOptions } from 'gaios';
import { replicasIn } from '../harness/replicas.ts';
import { checkTombstones } from '../purges/checkers.ts';
import { Purger } from '../purges/operator.ts';
import { checkFeeds, checkKeys, checkQuotas, checkReplies, sharedEntriesIn, type Seen } from './checkers.ts';
import { checkResults, mislead, type Followed } from './live.ts';
import { commandsIn, mixUp } from './mix-up.ts';
import { MemoryPost, SqlitePost, type Letter, type Order } from './post.ts';
import { burst, follow, one, SUBJECTS, tasks, type Task } from './tasks.ts';

const posts = { callers: MemoryPost, 'sqlite-callers': SqlitePost };
export type CallersName = keyof typeof posts;

/** Two hosts have the same subject, and so share keys, subscriptions and a quota. */
const HOSTS = [...SUBJECTS, 'ann'];
const SESSIONS_OF_SUBJECT = 2;
/** The share of the frames that are mixed up. */
const MIX_UPS = 0.05;
/** The share of the tasks that come with a watcher of a live view. */
const FOLLOWERS = 0.1;
/** The share of the tasks that come with a command of every host, so that sessions share an entry. */
const CROWDS = 0.15;
/** `authorize` takes this long, and then decides about all calls that have come meanwhile, ms. */
const AUTHORIZE_MS = 2;
/** Longer than a purge takes to erase, and shorter than most calls wait. */
const CUT_MS = 2_500;
/** A token may expire on a slow way to the node. */
const OF_FAULTS = new Set(['TIMEOUT', 'NO_QUORUM', 'UNAVAILABLE', 'SESSION_EXPIRED', 'UNAUTHENTICATED']);

/** With checkpoints all the time, unless another mix is asked for. */
export const drawCallersScenario = (options: ScenarioOptions): Scenario =>
  drawScenario({ mix: 'checkpoints', simulatedMs: 4_000, operationsPerSecond: 30, ...options });

export const runCallers = async (
  name: CallersName,
  scenario: Scenario,
  { purges = false, ...options }: Pick<RunOptions, 'print'> & { readonly purges?: boolean } = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  const report = await runWithOutsiders(
    scenario,
    {
      ...options,
      machines: [posts[name]],
      check: (state, { groupIdx }) =>
        workload.checkGroup(
          groupIdx,
          'letters' in state ? state.letters : state.all<Letter>('SELECT * FROM letters'),
        ),
    },
    (world) => (workload = new Workload(scenario, world, purges)),
  );
  return workload.withCounts(report);
};

interface Kept {
  readonly groupIdx: number;
  readonly followed: Followed;
  readonly stop: AbortController;
  readonly isAlive: () => boolean;
}

class Workload extends HostWorkload<Task> {
  readonly phases: NonNullable<Outsiders['phases']>;
  protected readonly hosts: readonly Host[];
  protected readonly faults = hostFaults;
  protected readonly atLeast = { acknowledged: 20, watched: 5, repeated: 2, 'mixed up': 1, live: 10 };
  readonly #kept: Kept[] = [];
  readonly #groups: readonly Seen[];
  readonly #limits: Order['limits'];
  readonly #tokenLifeMs: number;
  readonly #isCalm: boolean;
  /** Live views get only wrong hints. */
  readonly #misleads: boolean;
  readonly #purger: Purger | undefined;

  constructor(scenario: Scenario, world: World, purges: boolean) {
    super(scenario.seed, world);
    const { groups, faults } = scenario;
    const { random, count } = this;
    this.#purger = purges
      ? new Purger({ scenario, world, count, begins: () => this.#troubleHosts() })
      : undefined;
    this.phases = [
      this.enough,
      this.ending,
      { name: 'live views must become current', lacks: () => this.#whyStale() },
      ...(this.#purger?.phases ?? []),
    ];
    this.#groups = Array.from({ length: groups }, () => ({ sent: [], watched: [] }));
    this.#isCalm = world.nodeIds.length === 1 && faults.length === 0 && !purges;
    this.#misleads = scenario.seed % 4 === 1;
    // A watcher with a new token gets a run at once, which would hide a sweep that has missed it.
    this.#tokenLifeMs = random.pick(this.#misleads ? [86_400_000] : [2_000, 3_000, 60_000]);
    this.#limits = {
      eventsMax: random.pick([2, 8, 1_000]),
      sessionsMax: 10 * SESSIONS_OF_SUBJECT,
      idempotencyBytesMax: random.pick([12_000, 1_000_000]),
      // No key expires, however far a wall clock jumps.
      idempotencyTtlMs: 2 ** 50,
    };
    this.hosts = HOSTS.map((subject, at) => {
      const host = new Host(`${subject} ${at + 1}`, world, random.fork(), () => this.#tokenOf(subject));
      host.sent = (frame) => this.#mixUp(host, frame);
      return host;
    });
    const guards = random.chance(0.5);
    openClientPorts(world, this.hosts, (node) => this.#optionsOf(node, guards));
  }

  override heal(): void {
    super.heal();
    this.#purger?.heal();
  }

  check(): void {
    for (const groupIdx of this.#groups.keys()) {
      const history = this.world.watcher.operations.history(groupIdx);
      sharedEntriesIn(history).forEach(() => this.count('shared entry'));
      checkTombstones(history, this.count);
      // The limits come with the first letter.
      for (const replica of replicasIn(this.world, groupIdx))
        if (replica.header(groupIdx).eventsEmitted > 0)
          replica.read(groupIdx, (store) => checkQuotas(history, store, SESSIONS_OF_SUBJECT));
    }
  }

  checkGroup(groupIdx: number, letters: readonly Letter[]): void {
    for (const check of [checkReplies, checkKeys, checkFeeds]) check(letters, this.#groups[groupIdx] as Seen);
    checkResults(
      letters,
      this.#kept.flatMap((each) => (each.groupIdx === groupIdx ? [each.followed] : [])),
    );
  }

  /**
   * Cuts a host off while its commands are under way, so that it repeats them after the purge. Sometimes a host dies by
   * then, so that its subject has a purged session beside a new one.
   */
  #troubleHosts(): void {
    const { random, world } = this;
    const host = random.pick(this.hosts);
    this.start(host, random.below(this.#groups.length), burst, random.fork());
    world.clock.setTimer(random.between(0.5, 2), () => void (this.isHealed || host.cutOffAll(CUT_MS)));
    if (random.chance(0.5))
      world.clock.setTimer(
        CUT_MS,
        () => void (this.isHealed || random.pick(this.hosts).suffer('die', random)),
      );
  }

  /** Ends the watchers once all are current. Each letter is an event. */
  #whyStale(): string | undefined {
    for (const { groupIdx, followed, stop, isAlive } of this.#kept) {
      if (stop.signal.aborted || !isAlive()) continue;
      const counts = replicasIn(this.world, groupIdx).map((each) => each.header(groupIdx).eventsEmitted);
      if ((followed.count ?? -1) < Math.max(...counts))
        return `the view of ${followed.subject} stays at ${followed.count} of ${Math.max(...counts)} letters`;
    }
    for (const { stop } of this.#kept) stop.abort();
    return undefined;
  }

  /** A token names its subject, and the true time at which it expires. */
  #tokenOf(subject: string): string {
    this.count('tokens');
    return `${subject} ${this.world.clock.monotonicMs() + this.#tokenLifeMs}`;
  }

  /** With `authorize`, a node that does not run the group has each argument checked there first. */
  #optionsOf({ machineClock }: World['nodes'][number], guards: boolean): ClientsOptions {
    const { clock } = this.world;
    let decision: Promise<unknown> | undefined;
    const decided = (): Promise<unknown> =>
      (decision ??= new Promise((resolve) => {
        clock.setTimer(AUTHORIZE_MS, () => resolve((decision = undefined)));
      }));
    return {
      authenticate: ({ token = '' }) => {
        const [subject = '', endMs] = token.split(' ');
        const leftMs = Number(endMs) - this.world.clock.monotonicMs();
        return leftMs > 0 ? { subject, expiresMs: machineClock.wallMs() + leftMs } : undefined;
      },
      authorize: guards
        ? (call) => decided().then(() => call.kind !== 'command' || call.argument !== undefined)
        : undefined,
    };
  }

  #mixUp(host: Host, frame: Uint8Array): void {
    const { random } = this;
    const requests = commandsIn(frame);
    if (requests.length === 0 || !random.chance(MIX_UPS)) return;
    const subject = random.pick(SUBJECTS.filter((each) => each !== subjectOf(host)));
    const { clock, nodeIds, watcher } = this.world;
    const answered = (ending: string, { groupIdx, idempotencyKey: key }: WireRequest): void => {
      this.count('mixed up');
      // A node that refuses a command looks its key up among those of the subject. `checkKeys` proves that it is there.
      if (ending === 'IDEMPOTENCY_KEY_REUSED')
        (this.#groups[groupIdx] as Seen).sent.push({ subject, id: 'mixed up', key, ending });
      else if (ending !== 'expired')
        watcher.check(() =>
          violated('callers', `${subject} has got a reply (${ending}) from the session of ${host.name}`),
        );
    };
    const nodeId = random.pick(nodeIds);
    clock.defer(() =>
      mixUp(host.network, { nodeId, token: `${subject} ${Number.MAX_SAFE_INTEGER}`, requests }, answered),
    );
  }

  protected startAny(host: Host, groupIdx: number, parent: SeededRandom): void {
    const random = parent.fork();
    if (this.#misleads)
      for (const replica of replicasIn(this.world, groupIdx))
        mislead(replica, random, () => this.count('wrong hint'));
    this.start(host, groupIdx, random.pick(tasks), random);
    if (parent.chance(FOLLOWERS)) this.start(host, groupIdx, follow, parent.fork());
    if (parent.chance(CROWDS)) for (const each of this.hosts) this.start(each, groupIdx, one, parent.fork());
  }

  protected taskOf({ host, client, groupIdx, random, count }: TaskParts): Task {
    const { clock, process } = host.incarnation;
    const keep: Task['keep'] = (followed, read) => {
      const stop = new AbortController();
      this.#kept.push({ groupIdx, followed, stop, isAlive: () => !process.isDead });
      read(stop.signal).catch((error: unknown) => {
        stop.abort();
        // A watcher waits through all other faults.
        if (!(error instanceof CallError) || error.code !== 'UNAUTHENTICATED') this.world.watcher.fail(error);
      });
    };
    return {
      post: client.machine<typeof MemoryPost>(MemoryPost.smId, { groupIdx }),
      subject: subjectOf(host),
      number: this.last,
      limits: this.#limits,
      isCalm: this.#isCalm,
      seen: this.#groups[groupIdx] as Seen,
      random,
      sleep: (ms) => new Promise((resolve) => void clock.setTimer(ms, resolve)),
      count,
      keep,
    };
  }

  protected isExpected({ code }: CallError): boolean {
    return OF_FAULTS.has(code) || (code === 'RESULT_LOST' && this.#purger !== undefined);
  }
}

const subjectOf = ({ name }: Host): string => name.split(' ')[0] as string;
