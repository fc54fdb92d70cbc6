import { z } from 'zod';
import { reject, StrictMachine, unchecked } from 'gaios';

const Folder = z.object({
  name: z.string(),
  get folders() {
    return z.array(Folder);
  },
});

export class Wallet extends StrictMachine<{ event: unknown }> {
  static readonly smId = 2;
  static readonly smName = 'wallet';
  static readonly groups = 2;
  state = { cents: 0 };

  book = this.command(
    z.object({ cents: z.int(), id: z.uuid().default(() => crypto.randomUUID()), due: z.date().optional() }),
    ({ cents, due }) => {
      if (this.state.cents + cents < 0) return reject('NOT_ENOUGH', { due });
      this.emit({ cents, due });
      return (this.state.cents += cents);
    },
  );
  balance = this.view(() => this.state.cents);
  count = this.view(Folder.optional(), (folder) => folder?.folders.length ?? 0);
  mirror = this.view(unchecked<unknown>(), (value) => ({ value, type: value?.constructor.name }));
  crash = this.command(() => JSON.parse('{'));
  secretCredit = this.internal((cents: number) => (this.state.cents += cents));
  secretPay = this.message(() => Wallet, 'secretCredit');
  secretAlarm = this.timer(() => {});
  secretMail = this.effect();
}
