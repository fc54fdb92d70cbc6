/**
 * The membership of a group, as a state machine of that group (phxpaxos: SystemVSM). The core applies the same changes
 * earlier, when it concludes the instance, because it needs them to count votes (rule 4). This machine executes them in
 * log order with all other operations, from values that are on disk. So its state and its callback are never ahead of
 * the disk.
 *
 * The executor must pass every change to this machine, even one that exactly-once execution would skip. The core does
 * not know the exactly-once table, and has applied such a change, too. A repeated change has no effect, since it names
 * the version that it was made from.
 */

import { StateMachine, SYSTEM_SM_ID, type ExecuteContext } from '@gaios/sm-base';
import { CLUSTER_VERSION } from '@gaios/sm-base/internal';
import type { Configuration, ConfigurationChange, Member } from '@gaios/core';
import type { CoreRules } from './core-rules.ts';
import { neededMembers, type TargetMember } from './members.ts';
import { decodeMembership, encodeMembership } from './membership-state.ts';

/** The result of a change, for its proposer. `applied: false`: it had no effect, on any replica. */
export type ChangeResult =
  | { readonly applied: true; readonly version: number }
  | {
      readonly applied: false;
      /**
       * `version`: the change was made from another version. `gid`: it is for another incarnation of the group.
       * `unsound`: the resulting configuration would be invalid.
       */
      readonly why: 'malformed' | 'gid' | 'version' | 'unsound';
      readonly version: number;
    };

/**
 * The callback for each new membership. It must not throw. `members` includes both sides of a joint configuration.
 * `isLoaded` means that the configuration comes from a checkpoint, so earlier configurations may not have been
 * reported.
 */
export type MembershipChangeHandler = (
  groupIdx: number,
  members: readonly TargetMember[],
  version: number,
  configuration: Configuration,
  isLoaded?: boolean,
) => void;

export interface SystemVSMOptions {
  readonly groupIdx: number;
  readonly initialMembers: readonly Member[];
  /** The incarnation number of the group (`Configuration.life`). Default: the first incarnation. */
  readonly life?: number;
  readonly rules: CoreRules;
  /**
   * The instance up to which the log on disk is executed again at the start of the process. Changes up to it are not
   * reported one by one. `started` reports their result.
   */
  readonly replayedUpTo: number;
  readonly onMembershipChange: MembershipChangeHandler;
}

export class SystemVSM extends StateMachine<ChangeResult> {
  /** The version of this machine that is in force in a group is the group's cluster version. */
  static readonly version: number = CLUSTER_VERSION;
  readonly smId = SYSTEM_SM_ID;
  readonly #options: SystemVSMOptions;
  #configuration: Configuration;
  #started = false;
  /** The last reported version. Each version is reported at most once by this replica. */
  #toldUpTo = 0;

  constructor(options: SystemVSMOptions) {
    super();
    this.#options = options;
    this.#configuration = options.rules.initialConfiguration(options.initialMembers, options.life);
  }

  /** The configuration as of the last executed change. */
  get configuration(): Configuration {
    return this.#configuration;
  }

  override execute(value: Uint8Array, { instanceId }: ExecuteContext): ChangeResult {
    const { rules, replayedUpTo } = this.#options;
    const before = this.#configuration;
    const change = rules.decodeChange(value);
    if (change === undefined) return { applied: false, why: 'malformed', version: before.version };
    const after = rules.applyChange(before, change, instanceId);
    if (after === before) return { applied: false, why: whyNot(before, change), version: before.version };
    if (instanceId > replayedUpTo) this.started();
    this.#configuration = after;
    if (this.#started) this.#tell();
    return { applied: true, version: instanceId };
  }

  /**
   * Call when the log that was on disk at the start is executed. Reports the resulting membership once, if there is
   * one.
   */
  started(): void {
    if (this.#started) return;
    this.#started = true;
    this.#tell();
  }

  override query(): Configuration {
    return this.#configuration;
  }

  encodeState(): Uint8Array {
    return encodeMembership(this.#configuration);
  }

  /**
   * Replaces the state by that of a checkpoint. Reports its membership if it is newer than the last reported one.
   *
   * @throws GaiosError STORAGE_DAMAGED
   */
  loadState(bytes: Uint8Array): void {
    this.#configuration = decodeMembership(bytes);
    if (this.#started) this.#tell(true);
  }

  #tell(isLoaded = false): void {
    const { groupIdx, onMembershipChange } = this.#options;
    const { version } = this.#configuration;
    if (version <= this.#toldUpTo) return;
    this.#toldUpTo = version;
    onMembershipChange(groupIdx, neededMembers(this.#configuration), version, this.#configuration, isLoaded);
  }
}

const whyNot = (
  { gid, version }: Configuration,
  change: ConfigurationChange,
): 'gid' | 'version' | 'unsound' => {
  if (version !== 0 && change.gid !== gid) return 'gid';
  return change.fromVersion === version ? 'unsound' : 'version';
};
