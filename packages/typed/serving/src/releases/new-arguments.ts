/**
 * Refuses an argument that needs this node's own code while other code is in force, as during a rolling restart. Most schemas
 * strip a field that they do not know, so the call would succeed without it.
 */

import { decodeValue } from '@gaios/codec';
import type { Definition } from '@gaios/machine';
import { GaiosError, printable } from '@gaios/sm-base';
import { andThen, isThenable } from '@gaios/engine/internal';
import type { CallRequest, Guard, NodeRequest } from '@gaios/services/internal';
import type { LocalMachine, SchemaCall } from '../machines/local-machine.ts';

type Pending<T> = T | Promise<T>;

/** Runs the schema of `inForce`, which is not this node's own. @throws GaiosError NOT_DEPLOYED, and as that schema does */
export const checkBesideOwn = (
  machine: LocalMachine,
  inForce: Definition,
  call: SchemaCall,
): Pending<Uint8Array> =>
  andThen(outputOf(machine, inForce, call), (output) => {
    if (!(output instanceof GaiosError))
      return andThen(refuseLostFields(machine, call, output), () => output);
    return andThen(outputOf(machine, machine.replica.definition, call), (own): never => {
      if (own instanceof GaiosError) throw output;
      throw notDeployed(machine, call, `the code in force refuses this argument (${output.message})`);
    });
  });

/**
 * Extends a guard so that it refuses a call whose fields would be lost on a peer, which may not have this node's code.
 * `machine` may be that of any group.
 */
export const guardingFields = (
  machine: LocalMachine,
  request: NodeRequest,
  guard: Guard | undefined,
): Guard | undefined => {
  if (!['command', 'view', 'live', 'feed'].includes(request.kind)) return guard;
  const { kind, name, argument, lane, ownLane } = request as CallRequest;
  const call = { kind: kind === 'live' ? 'view' : kind, name, argument, lane, ownLane };
  return (output, isAdded) =>
    output instanceof GaiosError
      ? guard?.(output)
      : andThen(refuseLostFields(machine, call, output), () => guard?.(output, isAdded));
};

/** `output` is what the schema in force has made of the argument. @throws GaiosError NOT_DEPLOYED */
const refuseLostFields = (machine: LocalMachine, call: SchemaCall, output: Uint8Array): Pending<void> => {
  const { definition } = machine.replica;
  if (Buffer.compare(call.argument, output) === 0 || !definition.find(call.kind, call.name)) return;
  const [given, kept] = [decodeValue(call.argument), decodeValue(output)];
  if (lostField(given, kept, given) === undefined) return;
  return andThen(outputOf(machine, definition, call), (own) => {
    // A caller with the old types need not satisfy the new schema.
    const path = own instanceof GaiosError ? undefined : lostField(given, kept, decodeValue(own));
    if (path !== undefined)
      throw notDeployed(
        machine,
        call,
        `the code in force would drop the field ${printable(path.slice(0, 200))}`,
      );
  });
};

/** The output of the schema, or its refusal. */
const outputOf = (
  machine: LocalMachine,
  definition: Definition,
  call: SchemaCall,
): Pending<Uint8Array | GaiosError> => {
  const refusal = (error: unknown): GaiosError => {
    if (error instanceof GaiosError) return error;
    throw error;
  };
  try {
    const output = machine.checkArgument(definition, call);
    return isThenable(output) ? output.catch(refusal) : output;
  } catch (error) {
    return refusal(error);
  }
};

/** The elements of an array, a `Map` or a `Set` count by their position. */
const fieldsOf = (value: unknown): ReadonlyMap<string, unknown> | undefined => {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return undefined;
  return new Map(Object.entries(Symbol.iterator in value ? [...(value as Iterable<unknown>)] : value));
};

/** The path of the first field that `given` and `wanted` have, and that `kept` lacks. What was transformed does not count. */
const lostField = (given: unknown, kept: unknown, wanted: unknown): string | undefined => {
  const [ofGiven, ofKept, ofWanted] = [given, kept, wanted].map(fieldsOf);
  if (!ofGiven || !ofKept || !ofWanted) return undefined;
  if (Object.getPrototypeOf(given) !== Object.getPrototypeOf(kept)) return undefined;
  for (const [key, value] of ofGiven) {
    if (value === undefined || !ofWanted.has(key)) continue;
    if (!ofKept.has(key)) return Symbol.iterator in (given as object) ? undefined : key;
    const below = lostField(value, ofKept.get(key), ofWanted.get(key));
    if (below !== undefined) return `${key}.${below}`;
  }
  return undefined;
};

const notDeployed = ({ replica }: LocalMachine, { kind, name }: SchemaCall, why: string): GaiosError => {
  const detail = `${replica.name}: this node's schema of the ${kind} ${name} is not in force yet, and ${why}`;
  return new GaiosError('NOT_DEPLOYED', detail, { facts: { smId: replica.smId, name, nodeIds: [] } });
};
