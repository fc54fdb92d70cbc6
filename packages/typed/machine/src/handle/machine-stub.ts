/**
 * Adds to a stub what only typed machines have: events, feeds and derived keys. The handles without a key have a stub of
 * their own, which passes each call and watcher to the stub of its group.
 */

import { encodeValue } from '@gaios/codec';
import {
  ARGUMENT,
  FEED_ARGUMENT_BYTES_MAX,
  invalid,
  parseCursor,
  Stub,
  whyInvalid,
  type AttemptOptions,
  type Binding,
  type EventPage,
  type FindGroup,
  type LiveView,
  type MachineRequest,
  type NamedCall,
  type StubParts,
} from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { routeRequest, Routing } from './routing.ts';
import { SharedPolls } from './shared-polls.ts';
import type { WatchOptions } from './types.ts';
import { Watcher, type WatcherParts } from './watcher.ts';

/** Returns the stub of the same machine and lane in a group. */
type StubIn = (groupIdx: number) => MachineStub;

/** What a watcher asks for, apart from its cursor. */
interface Watched {
  readonly request: Omit<MachineRequest<'events'>, 'after'> | Omit<MachineRequest<'feed'>, 'after'>;
  /** The same for watchers that get the same events. */
  readonly id: string;
}

const watchedBy = (
  { target, isOfNode }: StubParts,
  { caller }: Binding,
  name: string | undefined,
  value: unknown,
): Watched => {
  if (name === undefined)
    return {
      request: { kind: 'events', ...target, caller, isOfNode: isOfNode && caller === undefined },
      id: `${caller === undefined}`,
    };
  const argument = encodeValue(value, { ...ARGUMENT, bytesMax: FEED_ARGUMENT_BYTES_MAX });
  return {
    request: { kind: 'feed', ...target, name, argument, caller },
    id: `${argument.join()} ${caller?.join()} ${name}`,
  };
};

/** @throws GaiosError INVALID_ARGUMENT */
const checkWatchOptions = (options: WatchOptions, isOfFeed: boolean): void => {
  const why = whyInvalid(options, ['after', 'signal', ...(isOfFeed ? ['argument'] : [])]);
  if (why !== undefined) throw invalid(`watch: ${why}`);
  if (options.after !== undefined) parseCursor(options.after);
};

export class MachineStub extends Stub {
  readonly #parts: StubParts;
  readonly #stubIn: StubIn | undefined;
  readonly #routing: Routing<NamedCall> | undefined;
  readonly #polls = new SharedPolls();

  /** Only the stub of the handles without a key gets `stubIn`. Its `target` is in group 0. */
  constructor(parts: StubParts, stubIn: StubIn | undefined) {
    super(parts);
    this.#parts = parts;
    this.#stubIn = stubIn;
    const { service, clock, target, refused } = parts;
    this.#routing =
      stubIn &&
      new Routing({
        service,
        clock,
        refused,
        smId: target.smId,
        pass: (call, kind, groupIdx) => stubIn(groupIdx).take(call, kind),
      });
  }

  /** @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE, VALUE_TOO_LARGE */
  watch(
    binding: Binding,
    feed: string | undefined,
    options: WatchOptions & { readonly argument?: unknown } = {},
  ): Watcher {
    checkWatchOptions(options, feed !== undefined);
    const watched = watchedBy(this.#parts, binding, feed, options.argument);
    const { after, signal } = options;
    const { clock, signals } = this.#parts;
    const stubIn = this.#stubIn;
    if (stubIn !== undefined && feed === undefined)
      throw new GaiosError(
        'INVALID_ARGUMENT',
        'each group has its own events, so watch() needs a handle with a key',
      );
    let release = after === undefined ? this.holdCalls() : undefined;
    let page: WatcherParts['page'] = (cursor, attempt) => this.#page(binding, watched, cursor, attempt);
    if (stubIn !== undefined)
      page = async (first, firstAttempt) => {
        const request = watched.request as MachineRequest<'feed'>;
        const stub = await this.#stubFor({ ...request, of: 'feed' }, firstAttempt);
        const there = { id: watched.id, request: { ...request, ...stub.#parts.target } };
        // From now on, only the calls for that group have to wait.
        const releaseHere = release;
        release &&= stub.holdCalls();
        releaseHere?.();
        page = (cursor, attempt) => stub.#page(binding, there, cursor, attempt);
        return page(first, firstAttempt);
      };
    const started = (): void => release?.();
    return new Watcher({ clock, signals, page: (...asked) => page(...asked), after, signal, started });
  }

  /** Whether a node has named this member. */
  knows(name: string): boolean {
    return this.members?.has(name) === true;
  }

  /** Whether `live(first, …)` calls a member of that name. Undefined if only a node can tell. */
  isLiveMember(first: unknown): boolean | undefined {
    const own = this.members?.get('live');
    if (own !== undefined) return own.kind !== 'feed';
    if (typeof first !== 'string') return true;
    return this.members?.get(first)?.kind === 'view' ? false : undefined;
  }

  /** @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE, VALUE_TOO_LARGE */
  liveView(binding: Binding, view: string, value: unknown): LiveView {
    if (this.#stubIn === undefined) return this.live(binding, view, value);
    const findGroup: FindGroup = (name, argument) => async (options) => {
      const stub = await this.#stubFor({ of: 'view', name, argument, caller: binding.caller }, options);
      return stub.liveSource(binding, name, argument);
    };
    return this.live(binding, view, value, findGroup);
  }

  protected override route(call: NamedCall, kind: 'command' | 'view'): void {
    if (this.#routing === undefined) super.route(call, kind);
    else this.#routing.add(call, kind);
  }

  protected override closeRouting(error: GaiosError): void {
    this.#routing?.close(error);
  }

  /** Makes one attempt to find the group of a watcher. */
  async #stubFor(
    { of, name, argument, caller }: Pick<MachineRequest<'route'>, 'of' | 'name' | 'argument' | 'caller'>,
    options: AttemptOptions,
  ): Promise<MachineStub> {
    const { service, target } = this.#parts;
    this.checkOpen();
    const request = routeRequest({ smId: target.smId, of, name, argument, caller });
    const { groupIdx } = await service.request(request, options);
    return (this.#stubIn as StubIn)(groupIdx);
  }

  async #page(
    binding: Binding,
    watched: Watched,
    after: string | undefined,
    options: AttemptOptions,
  ): Promise<EventPage> {
    const { service } = this.#parts;
    await this.admit(binding, options);
    const request = async (attempt: AttemptOptions): Promise<EventPage> => {
      const page = await service.request({ after, ...watched.request }, attempt);
      if (page.events.length > 0) this.#parts.seen.note(page.position);
      return page;
    };
    // The present cursor is not shared: one that was asked for earlier may lie in the past.
    return after === undefined
      ? request(options)
      : this.#polls.join(`${after} ${watched.id}`, request, options);
  }
}
