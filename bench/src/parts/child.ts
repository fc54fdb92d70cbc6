/** The process in which one part is measured. */

import { measureCodec } from './codec.ts';
import { measureCore } from './core.ts';
import { measureLateness } from './lateness.ts';
import { measureStorage } from './storage.ts';
import { measureTransport } from './transport.ts';
import { serveChild } from '../harness/serve-child.ts';

serveChild({
  core: measureCore,
  codec: measureCodec,
  storage: measureStorage,
  transport: measureTransport,
  lateness: measureLateness,
});
