/** A snapshot that has failed its test lets the log grow without end, so the cluster is not healthy. */

import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from '@jest/globals';
import { SnapshotStateMachine } from '@gaios/sm-base';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

class Forgets extends SnapshotStateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
  stateHash() {
    return `${this.count}`;
  }
  beginSnapshot() {
    return { bytes: Readable.from([Buffer.from(`${this.count}`)]), abort() {} };
  }
  async loadSnapshot(_, bytes) {
    this.count = Number(await text(bytes)) - 1;
  }
}

let live: LiveNodes;
afterEach(() => live.close());

test('the status and the console count a wrong snapshot as a problem', async () => {
  live = await LiveNodes.start({ ids: [1], options: () => ({ stateMachines: () => [new Forgets()] }) });
  await live.node(1).propose(0, Uint8Array.of(1), 1);
  expect((await live.run(['status', '--check'])).code).toBe(0);
  await expect(live.node(1).checkpoint(0)).rejects.toMatchObject({ code: 'CHECKPOINT_FAILED' });
  const problem = 'group 0 makes no checkpoint on node 1, because the snapshot of state machine 1 is wrong';
  expect(await live.run(['status', '--check'])).toMatchObject({
    code: 1,
    out: expect.stringContaining(problem),
  });
  const { health } = await (await fetch(`http://${live.adminOf(1)}/console/overview`)).json();
  expect(health).toMatchObject({ level: 'degraded', findings: [{ text: problem }] });
}, 60_000);
