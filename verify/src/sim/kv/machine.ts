/** The default state machine of the simulator: a map from text keys to text values. */

import { StateMachine, type ExecuteContext } from '@gaios/sm-base';
import { KvState, type KvFile } from './state.ts';

export { applyKv, decodeKv, encodeKv, KvFile, type KvOperation } from './state.ts';

export const KV_SM_ID = 1;

export class KvMachine extends StateMachine<string> {
  readonly smId: number;
  readonly #state: KvState;
  readonly #file: KvFile | undefined;
  /** Instance of the latest operation. */
  #at = 0;

  /** Without a file, the state is rebuilt from the log in each incarnation. */
  constructor(file?: KvFile, smId = KV_SM_ID) {
    super();
    this.smId = smId;
    this.#file = file;
    this.#state = file?.state.copy() ?? new KvState();
  }

  override getCheckpointInstanceId(): number {
    return this.#file?.instanceId ?? 0;
  }

  execute(value: Uint8Array, context?: Pick<ExecuteContext, 'instanceId'>): string {
    if (context !== undefined) this.#save(context.instanceId);
    return this.#state.execute(value);
  }

  /** Returns the value of a key. */
  override query(query: unknown): string {
    return this.#state.get(String(query));
  }

  override stateHash(): Uint8Array {
    return this.#state.digest();
  }

  override removeGroup(_groupIdx: number): void | Promise<void> {
    this.#file?.clear();
  }

  /** The first operation of a new instance shows that all earlier instances are complete, so the state may be saved. */
  #save(instanceId: number): void {
    if (instanceId === this.#at) return;
    this.#at = instanceId;
    const file = this.#file;
    if (file === undefined || instanceId - 1 - file.instanceId < file.every) return;
    file.save(this.#state, instanceId - 1);
  }
}
