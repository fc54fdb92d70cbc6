/** Releases of some users' machines: those that are deployed, and good and bad successors. */

import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite';
import { StrictMachine, unchecked } from 'gaios';

// oxlint-disable typescript/no-explicit-any -- successors change the types of these fields
const amount = unchecked<number>();

/** Each call makes another class, as another checkout does. */
const wallet = ({ fee = 0, event = 'paid', rent = 0 } = {}) =>
  class Wallet extends StrictMachine<{ event: string }> {
    static smId = 1;
    state: any = { paid: 0 };
    pay = this.command(amount, (cents) => {
      this.emit(event);
      this.remind.set('once', Infinity);
      return (this.state.paid += cents + fee);
    });
    refund: any = this.command(amount, (cents) => (this.state.paid -= cents));
    remind: any = this.timer(() => void (this.state.paid += rent));
    paid = this.view(() => this.state.paid);
  };

export const Wallet = wallet();
export const SameWallet = wallet();
export const FeeWallet = wallet({ fee: 30 });
export const OtherEventWallet = wallet({ event: 'booked' });

export class NewFieldWallet extends wallet() {
  override state = { paid: 0, fees: 0 };
}

export class NoRefundWallet extends wallet() {
  override refund = undefined;
}

const walletV2 = (migrate: (old: any) => unknown, previous = wallet()) =>
  class Wallet2 extends StrictMachine {
    static smId = 1;
    static version = 2;
    static previous = previous;
    static migrate = migrate;
    state = { total: 0 };
    pay = this.command(amount, (cents) => (this.state.total += cents + 30));
    paid = this.view(() => this.state.total);
  };

export const WalletV2 = walletV2(({ paid }) => ({ total: paid }));
export const SharingV2 = walletV2(({ paid }) => ({ total: paid }), Wallet);
export const EditedV2 = walletV2(({ paid }) => ({ total: paid }), FeeWallet);
export const LosingV2 = walletV2(({ payed }) => ({ total: payed ?? 0 }));
export const ThrowingV2 = walletV2(({ paid }) => ({ total: paid === 0 ? 0 : paid.cents.all }));

export class LoneV2 extends WalletV2 {}

export class Counter extends StrictMachine {
  static smId = 2;
  state = { count: 0 };
  add = this.command(amount, (n) => (this.state.count += n));
}

const TABLE = 'CREATE TABLE notes (text TEXT)';

const notes = (...steps: string[]) =>
  class Notes extends SqliteStateMachine {
    readonly smId = 3;
    readonly migrations = [TABLE, ...steps];
    protected override apply(database: MachineDatabase, value: Uint8Array): void {
      database.run('INSERT INTO notes (text) VALUES (?)', Buffer.from(value).toString());
    }
  };

export const Notes = notes();
export const NotesWithColumn = notes('ALTER TABLE notes ADD COLUMN stars INTEGER DEFAULT 0');
export const NotesInCapitals = notes('UPDATE notes SET text = upper(text)');

const depthOf = (levels: number): number => (levels === 0 ? 0 : 1 + depthOf(levels - 1));

const tree = (measure: (levels: number) => number) =>
  class Tree extends StrictMachine {
    static smId = 4;
    static smName = 'tree';
    state = { depth: 0 };
    nest = this.command(amount, (levels) => (this.state.depth = measure(levels)));
  };

/** Overflows the stack for a million levels, and for a negative number. */
export const Tree = tree(depthOf);
export const FixedTree = tree((levels) => levels);
export const HalfFixedTree = tree((levels) => (levels > 0 ? levels : depthOf(levels)));
export const ChangedTree = tree((levels) => levels + 1);
