/** A machine on bytes in two versions. */

import { SnapshotStateMachine, type ExecuteContext, type Slices, type StateContext } from '@gaios/sm-base';
import { violated } from '@gaios/testkit-base/internal';

export const SM_ID = 1;

export interface Deposit {
  readonly id: string;
  readonly amount: number;
  /** The new field. */
  readonly bonus?: number;
  /** Its caller has named version 2. Only the checks read this. */
  readonly isCareful?: boolean;
}

export const encode = (deposit: Deposit): Uint8Array => Buffer.from(JSON.stringify(deposit));
const decode = (value: Uint8Array): Deposit => JSON.parse(Buffer.from(value).toString()) as Deposit;

/** Hears of each operation, with the version of the code that executes it. */
type Witness = (deposit: Deposit, context: ExecuteContext, own: number) => void;

export class Account extends SnapshotStateMachine<number> {
  static readonly version: number = 1;
  readonly smId = SM_ID;
  protected balance = 0;
  readonly #witness: Witness;

  constructor(witness: Witness) {
    super();
    this.#witness = witness;
  }

  execute(value: Uint8Array, context: ExecuteContext): number {
    const deposit = decode(value);
    this.#witness(deposit, context, (this.constructor as typeof Account).version);
    return (this.balance += deposit.amount);
  }

  override stateHash(): Uint8Array {
    return Buffer.from(`${this.balance}`);
  }

  /** Each version of the code writes other bytes for the same state, which is no fork. */
  beginSnapshot(
    _groupIdx: number,
    _slices?: Slices,
    at?: StateContext,
  ): ReturnType<SnapshotStateMachine['beginSnapshot']> {
    const copy = Buffer.from(
      `${this.balance} ${at?.version} ${(this.constructor as typeof Account).version}`,
    );
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(copy);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  override async loadSnapshot(
    _groupIdx: number,
    bytes: AsyncIterable<Uint8Array>,
    _slices?: Slices,
    at?: StateContext,
  ): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of bytes) pieces.push(Buffer.from(piece));
    const [balance, version] = Buffer.concat(pieces).toString().split(' ').map(Number);
    if (version !== at?.version)
      violated('upgrade', `a snapshot of version ${version} is loaded as one of ${at?.version}`);
    this.balance = balance!;
  }
}

export class AccountWithBonus extends Account {
  static override readonly version = 2;

  override execute(value: Uint8Array, context: ExecuteContext): number {
    if ((context.version ?? 1) >= 2) this.balance += decode(value).bonus ?? 0;
    return super.execute(value, context);
  }
}

/** @throws SimViolation */
export const checkVersion: Witness = ({ id, isCareful }, { version = 0 }, own) => {
  if (version > own) violated('upgrade', `code of version ${own} executes ${id} under version ${version}`);
  if (isCareful && version < 2) violated('upgrade', `${id} needs version 2, and runs under ${version}`);
};
