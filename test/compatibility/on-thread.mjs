/** A machine without a state for the option `threads` of `service.mjs`, written against 0.7.0. Its node marks its data folder. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const require = createRequire(join(process.env.SERVICE_CHECKOUT, 'examples/kv/package.json'));
const { SnapshotStateMachine } = await import(pathToFileURL(require.resolve('gaios')).href);

export class Echo extends SnapshotStateMachine {
  smId = 30;

  execute(value) {
    return value;
  }

  beginSnapshot() {
    return { bytes: ReadableStream.from([]), abort() {} };
  }

  loadSnapshot() {}
}
