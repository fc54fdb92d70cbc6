/** Where a `Machine` or `SqliteMachine`, the classes of Gaios 0.2.0, differs from a strict class. */

import { Definition } from '../definition.ts';
import type { Rules } from '../rules.ts';
import { LegacyRules } from './rules.ts';

export class LegacyDefinition extends Definition {
  override readonly isStrict = false;
  protected override readonly isExact = false;

  /** These classes have no revisions. */
  override adoptRevision(): void {}

  /** A released class may have any names in its log, so messages escape them. */
  protected override checkNames(): void {}

  protected override createRules(): Rules {
    return new LegacyRules(this);
  }
}
