import { StrictMachine } from '../../packages/node/dist/index.js';

export class Counter extends StrictMachine {
  static smId = 1;
  state = { total: 0 };
  add = this.command(() => ++this.state.total);
  total = this.view(() => this.state.total);
}

export const TOKEN = 'the token of the clients';
