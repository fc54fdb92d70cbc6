/** Adds the handles of typed machines to those of one node or client. */

import {
  bindingOf,
  CallError,
  codeOf,
  Handles,
  invalid,
  LIVE,
  RejectionError,
  splitLiveParameters,
  whyInvalid,
  type Binding,
  type HandlesParts,
  type Known,
  type LiveViewOf,
  type NodeHandleOptions,
  type Stub,
  type StubParts,
} from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { staticGroupsOf } from '../protocol/classes.ts';
import type { AnyMachine, MachineClass } from '../protocol/members.ts';
import { declares } from '../protocol/probes.ts';
import { callOrWatcher, withMembers } from './proxy.ts';
import { MachineStub } from './machine-stub.ts';
import type { GroupResult, Handle, WatchOptions } from './types.ts';

export class MachineHandles extends Handles {
  readonly #isOfNode: boolean;
  readonly #groupsOf: HandlesParts['groupsOf'];

  constructor(parts: HandlesParts) {
    super(parts);
    this.#isOfNode = parts.isOfNode;
    this.#groupsOf = parts.groupsOf;
  }

  /** Returns the handle of a typed machine. @throws GaiosError INVALID_ARGUMENT */
  machine<M extends AnyMachine>(machine: number | MachineClass, options: NodeHandleOptions = {}): Handle<M> {
    const known = this.known(machine);
    const binding = bindingOf(known, options, this.#isOfNode);
    const lane = this.laneOf(options);
    return this.kept(`typed ${known.smId}`, binding, lane, () => {
      const { stub, call } = this.connect(known.smId, binding, lane);
      return proxyOf(machine, stub as MachineStub, binding, call) as Handle<M>;
    });
  }

  /** Returns an `AllGroupsHandle`. @throws GaiosError INVALID_ARGUMENT */
  allGroups(
    machine: number | MachineClass,
    options: Pick<NodeHandleOptions, 'caller' | 'urgent' | 'lane'> = {},
  ): object {
    const known = this.known(machine);
    checkAllGroups(known, options, this.#isOfNode);
    // A class with a smaller number than that of the nodes would leave groups out without a word.
    const groups = Array.from({ length: this.#groupsOf(known.smId) || known.declared }, (_, groupIdx) => {
      const binding = bindingOf(known, { groupIdx, ...options }, this.#isOfNode);
      return { binding, ...this.connect(known.smId, binding, this.laneOf(options)) };
    });
    const has = (name: string): boolean =>
      declares(machine, name) || groups.some(({ stub }) => (stub as MachineStub).knows(name));
    return withMembers({}, has, (name, parameters) =>
      Promise.all(
        groups.map(({ binding, call }, groupIdx) =>
          call(binding, name, parameters).then(
            (result): GroupResult<unknown> => ({ groupIdx, result }),
            (error: CallError) => ({ groupIdx, error: asCallError(error) }),
          ),
        ),
      ),
    );
  }

  protected override groupsInClass(machine: unknown): number {
    return staticGroupsOf(machine);
  }

  /** Makes every stub a `MachineStub`, because an `smId` does not tell which kind of machine it belongs to. */
  protected override newStub(
    parts: StubParts,
    stubIn: ((groupIdx: number) => Stub) | undefined,
  ): MachineStub {
    return new MachineStub(parts, stubIn && ((groupIdx) => stubIn(groupIdx) as MachineStub));
  }
}

/** @throws GaiosError INVALID_ARGUMENT */
const checkAllGroups = ({ name, declared }: Known, options: unknown, isOfNode: boolean): void => {
  const why = whyInvalid(options, ['urgent', 'lane', ...(isOfNode ? ['caller'] : [])]);
  if (why !== undefined) throw invalid(`allGroups: ${why}`);
  if (declared === 0)
    throw invalid(
      `allGroups needs a StrictMachine or StrictSqliteMachine with \`static groups\`, but ${name} has none`,
    );
};

/** Turns a thrown rejection into a `CallError`, so that the errors of `allGroups` are all of one class. */
const asCallError = (error: CallError | RejectionError): CallError => {
  if (!(error instanceof RejectionError)) return error;
  const options = { facts: { rejection: codeOf(error) }, cause: error };
  return new CallError(new GaiosError('COMMAND_FAILED', error.message, options), 'not-executed');
};

const proxyOf = (
  machine: number | MachineClass,
  stub: MachineStub,
  binding: Binding,
  call: Stub['call'],
): object => {
  const viewOf: LiveViewOf = (name, argument) => stub.liveView(binding, name, argument);
  const known = {
    [LIVE]: viewOf,
    live: (...parameters: unknown[]): object => {
      const [name, ...rest] = parameters;
      const watch = (): AsyncIterableIterator<unknown> => {
        const [argument, options] = splitLiveParameters(rest);
        return viewOf(name as string, argument).watch(options);
      };
      const isMember = stub.isLiveMember(name);
      if (isMember === false) return watch();
      const called = call(binding, 'live', parameters);
      return isMember === true ? called : callOrWatcher(called, watch);
    },
    watch: (first?: string | WatchOptions, options?: WatchOptions) =>
      typeof first === 'string' ? stub.watch(binding, first, options) : stub.watch(binding, undefined, first),
  };
  const has = (name: string): boolean => stub.knows(name) || declares(machine, name);
  return withMembers(known, has, (name, parameters) => call(binding, name, parameters));
};
