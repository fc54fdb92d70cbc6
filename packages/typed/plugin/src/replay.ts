/** `@gaios/plugin/replay/internal`: what a replay and `gaios log` know of typed machines: their entries, replies, releases and views. */

import type { ReplayModule, TypedReplay } from '@gaios/backups/restore/internal';
import { decodeValue, encodeValue } from '@gaios/codec';
import type { Reply } from '@gaios/handles/internal';
import { commandsOf, decodeEntry, describeEntry, replicaOf, STRICT, type Definition } from '@gaios/machine';
import { recordedSkips, type LoadRelease } from '@gaios/machine/internal';
import { hasMoved, makeReleased, type OwnRelease } from '@gaios/serving/internal';
import type { QueryContext, StateMachine } from '@gaios/sm-base';

/** The value of `ReplayModule.built`. */
export type LoadedRelease = OwnRelease & { readonly load: LoadRelease };

const builtOf = ({ built }: ReplayModule): LoadedRelease | undefined => built as LoadedRelease | undefined;

const movedMachines: TypedReplay['movedMachines'] = (kept, module) => {
  const own = builtOf(module);
  return kept.flatMap(({ smIds, bytes, hash }) =>
    smIds.filter((smId) => own?.classes.has(smId) && hasMoved(smId, own, own.load(bytes, hash))),
  );
};

const releasedMachines: TypedReplay['replayedMachines'] = (given, kept, module, { directory, mayMove }) => {
  const taken = given.map(({ smId }) => smId);
  const own = builtOf(module);
  const load = own?.load ?? (module.load as LoadRelease);
  const moved = mayMove ? [] : movedMachines(kept, module);
  const others = kept.flatMap(({ smIds: ids, bytes, hash }) =>
    ids
      .filter((smId) => (own?.classes.has(smId) ? moved.includes(smId) : !taken.includes(smId)))
      .map((smId) => makeReleased(load(bytes, hash), smId, directory, load)),
  );
  if (own === undefined) return others;
  const smIds = [...own.classes.keys()].filter((smId) => !others.some((each) => each.smId === smId));
  return [...smIds.map((smId) => makeReleased(own, smId, directory, load)), ...others];
};

const replayedMachines: TypedReplay['replayedMachines'] = (given, kept, module, options) => {
  const released = releasedMachines(given, kept, module, options);
  for (const replica of [...given, ...released].flatMap((machine) => replicaOf(machine) ?? []))
    replica.skipping.source = recordedSkips(options.skips);
  return released;
};

export const typedReplay: TypedReplay = { describeEntry, replayedMachines, movedMachines };

export const isStrictClass = (machine: object | undefined): boolean =>
  machine !== undefined && STRICT in machine;

/** Whether a machine runs the code of the releases in its state or its log. */
export const usesReleases = (machine: StateMachine | undefined): boolean =>
  replicaOf(machine)?.loadRelease !== undefined;

/** The number of commands in an entry. An entry of a strict machine may hold several, and any other counts as one. */
export const commandCountOf = (machine: StateMachine | undefined, value: Uint8Array): number =>
  (isStrictClass(machine) && commandsOf(decodeEntry(value)).length) || 1;

/** The version that is in force. @throws GaiosError if the module has no class for the state */
export const inForce = (machine: StateMachine, groupIdx: number): Definition | undefined =>
  replicaOf(machine)?.inForce(groupIdx);

/** Decodes what `execute` has returned, so that it can be shown. */
export const resultOf = (machine: StateMachine, result: unknown): unknown =>
  replicaOf(machine) === undefined ? result : decodeReply(result as Reply);

const decodeReply = ({ status, value, replies }: Reply): unknown => {
  if (replies !== undefined && replies.length > 1) return replies.map(decodeReply);
  if (status === 'result') return decodeValue(value);
  if (status !== 'rejected') return { status };
  const [code, details] = decodeValue(value) as [string, unknown];
  return { rejected: code, ...(details !== undefined && { details }) };
};

/** Runs a view of a machine. The argument is checked by the view's schema, as on a node. */
export const runView = async (
  machine: StateMachine,
  name: string,
  given: unknown,
  { groupIdx, gid }: QueryContext & { readonly gid: number },
): Promise<unknown> => {
  const replica = replicaOf(machine);
  if (replica === undefined) throw new Error('only a typed machine has views');
  const checker = inForce(machine, groupIdx) ?? replica.definition;
  const argument = await checker.check('view', name, encodeValue(given));
  return decodeReply(replica.view(groupIdx, { name, argument, gid }));
};
