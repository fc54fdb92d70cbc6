/**
 * Records in each group who is master, as a state machine of the log (docs/master.md). A leader writes one record per
 * reign, in the instance by which it becomes ready. Renewals of its lease are not recorded. So a record is history and
 * grants nothing: the master is the node that holds the lease at the recorded ballot.
 *
 * Every replica executes these records, even without `useMaster`, so that all replicas decide `ifMasterVersion` in the
 * same way.
 */

import { GaiosError, MASTER_SM_ID, StateMachine, type ExecuteContext } from '@gaios/sm-base';
import { decodeMasterRecord, encodeMasterRecord, RECORD_BYTES, type MasterRecord } from './master-record.ts';

export interface RecordedMaster extends MasterRecord {
  /**
   * The instance of the first record of this reign. Under one gid of the group it is a fencing token. It grows with
   * every new reign, and with every new process of the same node.
   */
  readonly version: number;
}

export class MasterStateMachine extends StateMachine<boolean> {
  readonly smId = MASTER_SM_ID;
  readonly #changed: (recorded: RecordedMaster) => void;
  #recorded: RecordedMaster | undefined;

  /** `changed` is called for each new version, when its record is executed. */
  constructor(changed: (recorded: RecordedMaster) => void = () => {}) {
    super();
    this.#changed = changed;
  }

  /** The last recorded master. It may not be master any more. */
  get recorded(): RecordedMaster | undefined {
    return this.#recorded;
  }

  /** 0: there was no master yet. */
  get version(): number {
    return this.#recorded?.version ?? 0;
  }

  /**
   * Returns whether the record was accepted.
   *
   * @throws GaiosError STORAGE_DAMAGED
   */
  execute(value: Uint8Array, { instanceId }: ExecuteContext): boolean {
    const record = decodeMasterRecord(value);
    const before = this.#recorded;
    // A later leader has found the record of a deposed leader, or one that was already executed, and proposed it again.
    if (before !== undefined && record.ballot <= before.ballot) return false;
    if (before !== undefined && isSameReign(record, before)) {
      this.#recorded = { version: before.version, ...record };
      return true;
    }
    this.#recorded = { version: instanceId, ...record };
    this.#changed(this.#recorded);
    return true;
  }

  override query(): RecordedMaster | undefined {
    return this.#recorded;
  }

  /** The state for checkpoints. Equal states have equal bytes. */
  encodeState(): Uint8Array {
    if (this.#recorded === undefined) return new Uint8Array(0);
    const bytes = new Uint8Array(8 + RECORD_BYTES);
    new DataView(bytes.buffer).setFloat64(0, this.#recorded.version, true);
    bytes.set(encodeMasterRecord(this.#recorded), 8);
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

/** The same process has only raised its ballot, and no other master was recorded in between. */
const isSameReign = (a: MasterRecord, b: MasterRecord): boolean =>
  a.nodeId === b.nodeId && a.boot === b.boot && a.reign === b.reign;

const decodeSnapshot = (bytes: Uint8Array): RecordedMaster => {
  const version = bytes.length < 8 ? 0 : new DataView(bytes.buffer, bytes.byteOffset).getFloat64(0, true);
  if (!Number.isSafeInteger(version) || version < 1) {
    throw new GaiosError('STORAGE_DAMAGED', 'not the state of a master machine');
  }
  return { version, ...decodeMasterRecord(bytes.subarray(8)) };
};
