/** The commands of the family `gaios machine` that are only for typed machines. */

import type { Register } from '@gaios/cli-base/calls/internal';
import { registerDeadLetters } from './dead-letters.ts';
import { registerFailures } from './failures.ts';
import { registerMessages } from './messages.ts';
import { registerShow } from './show.ts';
import { registerSkip } from './skip.ts';
import { registerUpgrade } from './upgrade.ts';

export const registerTypedMachine: Register = (family, io) => {
  registerFailures(family, io);
  registerShow(family, io);
  registerUpgrade(family, io);
  registerDeadLetters(family, io);
  registerMessages(family, io);
  registerSkip(family, io);
};
