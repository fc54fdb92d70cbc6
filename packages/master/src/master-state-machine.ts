/**
 * Records in each group who is master, as a state machine of the log (docs/master.md). A leader writes one record per
 * reign (term of office), in the instance by which it becomes ready. Renewals of its lease are not recorded. So a
 * record is history and grants nothing: the master is the node that holds the lease at the recorded ballot.
 *
 * Every replica executes these records, even without `useMaster`, so that all replicas decide `ifMasterVersion` in the
 * same way.
 *
 * Normally the version of a master is the instance id of its record. A restore or a repair uses instance ids a second
 * time, so from then on, the version is the timestamp of the record. A timestamp is higher than every instance id, and
 * higher than the versions in the history that was lost.
 */

import { GaiosError, MASTER_SM_ID, StateMachine, type ExecuteContext } from '@gaios/sm-base';
import { decodeMasterRecord, encodeMasterRecord, type MasterRecord } from './master-record.ts';

export interface RecordedMaster extends MasterRecord {
  /**
   * The master's version, which serves as a fencing token. It is the instance id or the timestamp of the first record
   * of this reign. It grows with every new reign, and with every new process of the same node.
   */
  readonly version: number;
}

/**
 * The callback for a new master version. `instanceId` is the instance of the record, or undefined if the version was
 * loaded from a checkpoint.
 */
type OnChange = (recorded: RecordedMaster, instanceId?: number) => void;

export class MasterStateMachine extends StateMachine<boolean> {
  readonly smId = MASTER_SM_ID;
  readonly #changed: OnChange;
  #recorded: RecordedMaster | undefined;

  /** `changed` is called for each new version, when its record is executed. */
  constructor(changed: OnChange = () => {}) {
    super();
    this.#changed = changed;
  }

  /** The last recorded master. It may not be master any more. */
  get recorded(): RecordedMaster | undefined {
    return this.#recorded;
  }

  /** The version of the last recorded master, or 0 if there was no master yet. */
  get version(): number {
    return this.#recorded?.version ?? 0;
  }

  /**
   * Executes a master record, and returns whether it was accepted. For this built-in machine, `version` in the context
   * is the cluster version.
   *
   * @throws GaiosError STORAGE_DAMAGED
   */
  execute(value: Uint8Array, { instanceId, version: clusterVersion = 1 }: ExecuteContext): boolean {
    const { timeMs = 0, isTimed: wantsTime = false, ...untimed } = decodeMasterRecord(value);
    const before = this.#recorded;
    const isTimed = before?.isTimed === true || (wantsTime && clusterVersion > 1);
    const record = isTimed ? { ...untimed, timeMs, isTimed } : untimed;
    // Ignore a record whose ballot is not new. A later leader may have recovered and proposed again the record of a
    // deposed leader, or a record that was already executed.
    if (before !== undefined && record.ballot <= before.ballot) return false;
    if (before !== undefined && isSameReign(record, before)) {
      this.#recorded = { version: before.version, ...record };
      return true;
    }
    const version = isTimed ? Math.max(instanceId, this.version + 1, timeMs) : instanceId;
    this.#recorded = { version, ...record };
    this.#changed(this.#recorded, instanceId);
    return true;
  }

  /**
   * Makes all later versions timestamps instead of instance ids. Call this on the state of a backup from which a new
   * cluster begins.
   */
  restored(): void {
    if (this.#recorded !== undefined) this.#recorded = { timeMs: 0, ...this.#recorded, isTimed: true };
  }

  override query(): RecordedMaster | undefined {
    return this.#recorded;
  }

  /** The state for checkpoints. Equal states have equal bytes. */
  encodeState(): Uint8Array {
    if (this.#recorded === undefined) return new Uint8Array(0);
    const record = encodeMasterRecord(this.#recorded);
    const bytes = new Uint8Array(8 + record.length);
    new DataView(bytes.buffer).setFloat64(0, this.#recorded.version, true);
    bytes.set(record, 8);
    return bytes;
  }

  /**
   * Replaces the state. Calls `changed` if the loaded version is higher than the present one.
   *
   * @throws GaiosError STORAGE_DAMAGED
   */
  loadState(bytes: Uint8Array): void {
    const before = this.version;
    this.#recorded = bytes.length === 0 ? undefined : decodeSnapshot(bytes);
    if (this.#recorded !== undefined && this.#recorded.version > before) this.#changed(this.#recorded);
  }

  override stateHash(): Uint8Array {
    return this.encodeState();
  }
}

/**
 * Whether two records belong to the same reign: the same process has only raised its ballot, without ceasing to lead.
 */
const isSameReign = (a: MasterRecord, b: MasterRecord): boolean =>
  a.nodeId === b.nodeId && a.boot === b.boot && a.reign === b.reign;

const decodeSnapshot = (bytes: Uint8Array): RecordedMaster => {
  const version = bytes.length < 8 ? 0 : new DataView(bytes.buffer, bytes.byteOffset).getFloat64(0, true);
  if (!Number.isSafeInteger(version) || version < 1) {
    throw new GaiosError('STORAGE_DAMAGED', 'not the state of a master machine');
  }
  return { version, ...decodeMasterRecord(bytes.subarray(8)) };
};
