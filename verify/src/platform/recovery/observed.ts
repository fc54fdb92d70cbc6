/** What the checkers of this folder see of a run. */

import type { History } from '../history.ts';
import type { Pod } from '../pod.ts';
import type { Program, Surroundings } from '../program.ts';

export interface Observed extends Pick<Surroundings, 'site' | 'network' | 'isCut'> {
  readonly history: History;
  readonly pods: readonly Pod[];
  readonly programs: readonly Program[];
}
