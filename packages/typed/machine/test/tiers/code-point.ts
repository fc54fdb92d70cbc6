/** Prints how often a handler has got a wrong code point from a text that is cut within an emoji. */

import { StrictMachine } from '@gaios/machine';
import { TestCluster } from '@gaios/testkit/cluster';

const cut = 'a long text that is cut in its emoji \u{1F600}'.slice(0, -1);
const lastPoint = (text: string): number | undefined => text.codePointAt(text.length - 1); // oxlint-disable-line no-restricted-properties

const countWrong = (): number => {
  let wrong = 0;
  for (let count = 0; count < 300_000; count++) if (lastPoint(cut) !== 0xd83d) wrong++;
  return wrong;
};

class Texts extends StrictMachine {
  static readonly smId = 1;
  state = {};
  count = this.command(countWrong);
}

// The code may be compiled before a node starts.
countWrong();
const cluster = await TestCluster.start({ voters: 1, stateMachines: () => [new Texts()] });
process.stdout.write(String(await cluster.complete(cluster.node(1).machine(Texts).count())));
await cluster.close();
