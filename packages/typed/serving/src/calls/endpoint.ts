/** Where the calls of one machine arrive: a local machine, together with the parts that decide about them. */

import type { MachineReplica, MachineStatus } from '@gaios/machine';
import { NO_OBSERVER } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import type { ControlledGroup } from '@gaios/engine/internal';
import { subjectOf } from '@gaios/services/internal';
import { smNameOf } from '../catalog/names.ts';
import { Backlog } from '../machines/backlog.ts';
import { CommandBatches } from '../machines/commands/batches.ts';
import { Failures } from '../machines/failures.ts';
import { LiveViews } from '../live/live-views.ts';
import { HandlerTimes } from '../machines/load/handler-times.ts';
import { LocalMachine, LACKS_CLASS, type SharedServices } from '../machines/local-machine.ts';
import { MachinePurge } from '../machines/purge/machine-purge.ts';
import { MessageInbox } from '../machines/message-inbox.ts';
import { AdoptingSwitches } from '../classes/adoption.ts';
import type { Targets } from '../releases/targets.ts';
import type { SkipCoordinator } from '../skips/skips.ts';
import { Subscriptions } from './watchers/subscriptions.ts';
import { WatchdogScope } from '../machines/hangs/watchdog-scope.ts';
import { Upgrades } from '../classes/upgrades.ts';
import type { Views } from '../machines/views/views.ts';

export class MachineEndpoint extends LocalMachine {
  declare readonly group: ControlledGroup;
  readonly upgrader: AdoptingSwitches | Upgrades;
  readonly inbox: MessageInbox;
  readonly backlog = new Backlog(this);
  readonly subscriptions: Subscriptions = new Subscriptions(this, (failure) => this.failures.failed(failure));
  readonly failures = new Failures(this);
  readonly times = new HandlerTimes(this);
  readonly batches = new CommandBatches(this, this.failures.explained);
  readonly purge = new MachinePurge(this);
  readonly views: Views;
  readonly skips: SkipCoordinator;
  readonly watchdog: WatchdogScope;
  #liveViews: LiveViews | undefined;

  constructor(
    group: ControlledGroup,
    replica: MachineReplica,
    shared: SharedServices,
    views: Views,
    skips: SkipCoordinator,
    targets?: Targets,
  ) {
    super(group, replica, shared);
    shared.upgradeTrials.add(replica);
    const switches = targets && replica.loadRelease && new AdoptingSwitches(this, targets);
    this.upgrader = switches ?? new Upgrades(this);
    this.inbox = new MessageInbox(this, this.upgrader);
    this.views = views;
    this.skips = skips;
    const filter = skips.filterFor(this);
    this.watchdog = new WatchdogScope(shared.watchdog, this.facts);
    const { failures, subscriptions, batches, times, watchdog } = this;
    let isInView = false;
    const live = (): LiveViews | undefined => this.#liveViews;
    replica.observer = {
      get changeHint() {
        return live()?.hints.changeHint;
      },
      get viewHint() {
        return live()?.viewHint;
      },
      // The checks repeat a handler, and its breakpoints. A test must have the same outcome under a debugger.
      isChecking: shared.options.development && !shared.userCode.isDebugged,
      failed: (failure, reply) => {
        times.replied(reply);
        failures.failed(failure, reply);
      },
      mistaken: (mistake, reply) => failures.mistaken(mistake, reply),
      warned: (warning) => failures.warned(warning),
      switchFailed: (failure) => switches?.failed(failure),
      migrating: (body, name = 'migrations') =>
        watchdog.run(
          'migration',
          name,
          switches && name === 'migrations' ? () => switches.executing(body) : body,
        ),
      emitted: (number, event) => subscriptions.emitted(number, event),
      executing: () => batches.executing(),
      executed: (commands) => batches.executed(commands),
      handlerBegan: (kind, name, caller, operation) => {
        filter?.handlerBegan(kind, name, operation);
        isInView = kind === 'view';
        if (isInView) watchdog.began('view', name);
        else replica.observer.changeHint?.(subjectOf(caller));
        times.began(kind, name, caller);
      },
      handlerEnded: (reply) => {
        filter?.handlerEnded();
        if (isInView) watchdog.ended();
        isInView = false;
        times.ended(reply);
      },
    };
    if (shared.observation.tracer !== undefined)
      group.proposals.onExecuted = shared.observation.proposalExecuted;
  }

  /** Most machines have none, and cost nothing. */
  get liveViews(): LiveViews {
    return (this.#liveViews ??= new LiveViews(this));
  }

  override get isWatched(): boolean {
    return super.isWatched || this.subscriptions.hasAny || this.#liveViews?.hasAny === true;
  }

  override executed(): void {
    if (this.replica.hasFiles) this.#checkClass();
    this.upgrader.review();
    this.subscriptions.executed();
    this.#liveViews?.executed();
    super.executed();
  }

  /** The group has ended on this node. */
  ended(): void {
    this.subscriptions.clear();
    this.#liveViews?.endAll();
    this.wakeWatchers();
    // The node keeps the replica until it closes, which must not keep the whole group alive.
    if (!this.group.isStopped) return;
    this.replica.observer = NO_OBSERVER;
    this.replica.skipping.source = undefined;
  }

  status(): MachineStatus | undefined {
    const smName = smNameOf(
      this.replica,
      this.peek((replica, groupIdx) => replica.inForce(groupIdx)),
    );
    return this.peek((replica, groupIdx) => ({
      ...replica.status(groupIdx, this.shared.clock.wallMs()),
      ...(smName !== undefined && { smName }),
      ...this.upgrader.status(),
      ...this.failures.status(),
    }));
  }

  /** A database is not replayed, so no entry would show that the class does not fit, and an idle group would look ready. */
  #checkClass(): void {
    try {
      if (this.serves) this.replica.inForce(this.group.groupIdx);
    } catch (error) {
      if (!(error instanceof GaiosError)) throw error;
      if (LACKS_CLASS.has(error.code)) this.group.executor.lacksMachine(this.replica.smId, error);
    }
  }
}
