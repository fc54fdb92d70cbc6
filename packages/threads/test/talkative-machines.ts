/** Machines of thread-faults.long.test.ts whose methods return what cannot be copied, as arrow functions do by accident. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { CLOSE_GROUP, OPEN_GROUP, SnapshotStateMachine, StateMachine } from '@gaios/sm-base';

const handle = { close() {} };

export class InMemory extends SnapshotStateMachine {
  smId = 1;
  count = 0;

  constructor({ options }) {
    super();
    this.failure = options?.failure;
  }

  [OPEN_GROUP] = () => handle;
  [CLOSE_GROUP] = () => handle;
  execute = () => ++this.count;
  query = () => this.count;

  beginSnapshot() {
    const comparable = () => ({ size: 1, sha256: 'equal', handle });
    return { bytes: [Buffer.from(`${this.count}`)], abort() {}, comparable };
  }

  async loadSnapshot(_groupIdx, bytes) {
    if (this.failure !== undefined) return this.failure;
    this.count = Number(await text(bytes));
    return handle;
  }
}

export class InFile extends StateMachine {
  smId = 2;
  state = { count: 0, instanceId: 0 };

  constructor({ directory, options }) {
    super();
    this.directory = directory;
    this.failure = options?.fileFailure;
  }

  execute = (_value, { instanceId }) => (this.state = { count: this.state.count + 1, instanceId });
  query = () => this.state.count;
  getCheckpointInstanceId = () => this.state.instanceId;
  pinCheckpointState = () => handle;
  lockCheckpointState = () => Promise.resolve(handle);
  unlockCheckpointState = () => handle;

  getCheckpointState() {
    mkdirSync(this.directory, { recursive: true });
    writeFileSync(join(this.directory, 'state'), JSON.stringify(this.state));
    return { directory: this.directory, files: ['state'], handle };
  }

  loadCheckpointState(_groupIdx, directory) {
    if (this.failure !== undefined) return this.failure;
    this.state = JSON.parse(readFileSync(join(directory, 'state'), 'utf8'));
    return handle;
  }
}
