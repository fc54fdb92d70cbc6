/** Shows a check that does not apply as skipped, in whichever way the test framework allows. */

import type { StateMachine } from '@gaios/sm-base';
import { isThenable } from '@gaios/sm-base/internal';
import type { TestFramework } from './storage.ts';

interface Fixture {
  make(): StateMachine | Promise<StateMachine>;
  dispose?(machine: StateMachine): void | Promise<void>;
}

export interface Check {
  readonly title: string;
  /** Why the check does not apply to a class, as far as an unused object shows that. */
  readonly whyNot?: ((machine: StateMachine) => string | undefined) | undefined;
  /** Resolves with the reason if the check has turned out not to apply. */
  readonly run: () => Promise<string | undefined>;
}

interface Skippable {
  skip?(reason?: string): void;
}

/** Only the `it` of Jest has `failing`. */
type Declaring = TestFramework['it'] & { readonly skip?: TestFramework['it']; readonly failing?: unknown };

export const declareChecks = (framework: TestFramework, fixture: Fixture, checks: readonly Check[]): void => {
  const { it } = framework as { readonly it: Declaring };
  // Jest cannot skip a test that has begun, so it needs an object before the tests run.
  const sample = it.skip !== undefined && it.failing !== undefined ? sampleOf(fixture) : undefined;
  for (const { title, whyNot, run } of checks) {
    const reason = sample && whyNot?.(sample);
    // Jest would pass a callback to a function with a named parameter.
    const body = async function (
      this: Skippable | undefined,
      ...given: (Skippable | undefined)[]
    ): Promise<void> {
      const skipped = await run();
      // `node:test` and Vitest pass the test as an argument, and Mocha as `this`.
      if (skipped !== undefined) (given[0] ?? this)?.skip?.(skipped);
    };
    if (reason === undefined) framework.it(title, body);
    else it.skip?.(`${title} [does not apply: ${reason}]`, body);
  }
  if (sample !== undefined) void discard(fixture, sample);
};

/** Undefined if `make` is asynchronous, or needs something that a hook has yet to set up. */
const sampleOf = (fixture: Fixture): StateMachine | undefined => {
  try {
    const made = fixture.make();
    if (!isThenable(made)) return made;
    void discard(fixture, made);
  } catch {}
  return undefined;
};

/** The checks report a `make` or `dispose` that fails. */
const discard = async (fixture: Fixture, made: StateMachine | PromiseLike<StateMachine>): Promise<void> => {
  try {
    const machine = await made;
    await fixture.dispose?.(machine);
  } catch {}
};
