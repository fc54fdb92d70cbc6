/** `node.machineAdmin`: each method makes one request, of this node or of one that runs the group. */

import type {
  AttemptOptions,
  MachineCallOptions,
  MachineTarget,
  DeadLetter,
  DeadLettersResult,
  MessageInDoubt,
} from '@gaios/handles/internal';
import { copyOf } from '@gaios/sm-base/internal';
import type { SkipChoices, SkipResult } from '../api/skip-types.ts';
import type { NodeService } from './requests.ts';

/** What an operator can do with a typed machine in one group, on whichever nodes that runs. */
export interface MachineAdmin {
  /**
   * Puts the newest version in force, also under `holdUpgrades`, and resolves with that version. Rejects with
   * NOT_DEPLOYED (`facts.nodeIds`) unless it is running on every voter, and with MACHINE_MIGRATION_FAILED.
   *
   * A release becomes the target of the whole cluster, so all its machines follow in all groups. `confirm` accepts a release
   * that may not understand the state, such as one from before a migration. `without` names nodes that are down, and that
   * the upgrade is not to wait for.
   */
  upgrade(
    options?: MachineCallOptions & {
      readonly confirm?: boolean | undefined;
      readonly without?: readonly number[] | undefined;
    },
  ): Promise<number>;
  /**
   * Lists dead letters, oldest first. The option `countMax` is 100 by default, and at most 1,000. For the next page,
   * pass the last id as `afterId`.
   */
  deadLetters(
    options?: MachineCallOptions & {
      readonly countMax?: number | undefined;
      readonly afterId?: number | undefined;
    },
  ): Promise<readonly DeadLetter[]>;
  /**
   * Runs the handlers of these dead letters again, under the version in force. A letter that fails again stays a dead
   * letter.
   */
  retryDeadLetters(ids: readonly number[], options?: MachineCallOptions): Promise<DeadLettersResult>;
  /** Deletes these dead letters for good. */
  dropDeadLetters(ids: readonly number[], options?: MachineCallOptions): Promise<DeadLettersResult>;
  /**
   * Ends a stall at a handler that replicas have given up (`givenUp` in the status of the group). It asks every member. If
   * none has finished the handler, its call fails or becomes a dead letter. Rejects with NO_QUORUM, and with UNAVAILABLE if
   * it has to be repeated.
   */
  skip(options?: MachineCallOptions & SkipChoices): Promise<SkipResult>;
  /** Lets the members run again whose calls a skip has refused, and resolves with their names. */
  allow(options?: MachineCallOptions): Promise<readonly string[]>;
  /** The first messages that a receiver in `stoppedChannels` may or may not have executed. `countMax` defaults to 100. */
  messagesInDoubt(
    to: { readonly groupIdx: number; readonly smId: number },
    options?: MachineCallOptions & { readonly countMax?: number | undefined },
  ): Promise<readonly MessageInDoubt[]>;
  /**
   * Lets the messages to a receiver go on after a repair or restore has stopped them (`stoppedChannels` in the status).
   * With `resend`, those in doubt are delivered, and may be executed a second time. Without it, they end as `unknown`.
   * Resolves with false if the messages were not stopped.
   */
  resumeMessages(
    to: { readonly groupIdx: number; readonly smId: number },
    options: MachineCallOptions & { readonly resend: boolean },
  ): Promise<boolean>;
}

const LISTED = 100;

/** `check` returns the options of a call with their defaults, and throws if they are invalid. */
export const machineAdmin = (
  service: NodeService,
  target: MachineTarget,
  check: (options: MachineCallOptions) => AttemptOptions,
): MachineAdmin => ({
  upgrade: async ({ confirm = false, without = [], ...options } = {}) =>
    service.request({ kind: 'upgrade', confirm, without: copyOf(without), ...target }, check(options)),
  deadLetters: async ({ countMax = LISTED, afterId = 0, ...options } = {}) =>
    service.request({ kind: 'deadLetters', countMax, afterId, ...target }, check(options)),
  retryDeadLetters: async (ids, options = {}) =>
    service.request(
      { kind: 'settleDeadLetters', action: 'retry', ids: copyOf(ids), ...target },
      check(options),
    ),
  skip: async ({ refuse, acceptLoss, retry, ...options } = {}) =>
    service.request({ kind: 'skip', choices: { refuse, acceptLoss, retry }, ...target }, check(options)),
  allow: async (options = {}) => service.request({ kind: 'allow', ...target }, check(options)),
  messagesInDoubt: async ({ groupIdx, smId }, { countMax = LISTED, ...options } = {}) =>
    service.request({ kind: 'messagesInDoubt', to: { groupIdx, smId }, countMax, ...target }, check(options)),
  resumeMessages: async ({ groupIdx, smId }, { resend: resends, ...options }) =>
    service.request({ kind: 'resumeMessages', to: { groupIdx, smId }, resends, ...target }, check(options)),
  dropDeadLetters: async (ids, options = {}) =>
    service.request(
      { kind: 'settleDeadLetters', action: 'drop', ids: copyOf(ids), ...target },
      check(options),
    ),
});
