/** The state that the commands of a transcript work on. */

import type { Lab, Letter } from '../lab/lab.ts';
import type { CommandLine } from './command-line.ts';
import type { Members } from './members.ts';
import type { Trace } from './trace.ts';

/** The laboratory of a running transcript, with everything around it. */
export interface Stage {
  readonly lab: Lab;
  readonly trace: Trace;
  /** Letters that were taken off the wire to be delivered later. */
  readonly held: Letter[];
  readonly members: Members;
}

export type Command = (stage: Stage, line: CommandLine) => void;
