/** Shows a typed machine to the commands that replay a log. */

import { replicaOf } from '@gaios/machine';
import {
  commandCountOf,
  inForce,
  isStrictClass,
  resultOf,
  runView,
  usesReleases,
} from '@gaios/plugin/replay/internal';
import type { StateMachine } from '@gaios/sm-base';
import type { TypedMachine } from '@gaios/cli-base/tools/internal';
import { openedOf } from '../module/release.ts';
import { withoutSession, withPresentFields } from './entries.ts';
import { changeOf, expectHandlers, watchHandlers } from './handlers.ts';
import { upgrade } from './upgrade.ts';

/** Returns undefined for a plain `StateMachine`. */
export const machineOf = (machine: StateMachine): TypedMachine | undefined => {
  const replica = replicaOf(machine);
  if (replica === undefined) return undefined;
  return {
    isStrict: isStrictClass(machine),
    usesReleases: usesReleases(machine),
    hasFiles: replica.hasFiles,
    inForce: (groupIdx) => inForce(machine, groupIdx)?.machine,
    view: (name, argument, at) => runView(machine, name, argument, at),
    commandCountOf: (value) => commandCountOf(machine, value),
    resultOf: (result) => resultOf(machine, result),
    takeOutcomes: () => replica.outcomes.take().hashes,
    withoutSession: (log, value) => withoutSession(machine, log, value),
    watchHandlers: (coverage) => {
      for (const definition of replica.versions.all) watchHandlers(coverage, definition);
    },
    compareClass: (deployed, groupIdx, coverage) => {
      const [before, after] = [inForce(deployed, groupIdx), inForce(machine, groupIdx)];
      if (after !== undefined) expectHandlers(coverage, after, before);
      return before && after && changeOf(before, after);
    },
    upgrade: (at) => upgrade(machine, at),
    adapt: (release, onChange) => {
      replica.adapted = (text, isLoss) => onChange(`${replica.name}: ${text}`, isLoss);
      if (release !== undefined) replica.adaptedTo = openedOf(release);
    },
    withPresentFields: (operation) => withPresentFields(operation, machine),
  };
};
