/** Which machines this node runs, and what clients can call of them. */

import { encodeValue } from '@gaios/codec';
import type { Definition, MachineReplica } from '@gaios/machine';
import { isThenable } from '@gaios/engine/internal';
import {
  jsonSchemaOf,
  keyOf,
  unknownName,
  type ListedMachine,
  type ListedMember,
  type Listing,
} from '@gaios/services/internal';
import { smNameOf } from './names.ts';

export interface Catalogued {
  readonly replica: MachineReplica;
  /** Undefined if the machine serves nothing at the moment. */
  peek<T>(read: (replica: MachineReplica, groupIdx: number) => T): T | undefined;
}

export interface CatalogParts {
  /** The groups that run here. */
  readonly groupIdxs: () => readonly number[];
  /** @throws GaiosError if the group does not run here */
  readonly machinesIn: (groupIdx: number) => readonly Catalogued[];
}

export class Catalog {
  readonly #parts: CatalogParts;
  /** By member. A conversion takes milliseconds, and any client may ask. */
  readonly #arguments = new WeakMap<object, NonNullable<ListedMember['argument']>>();

  constructor(parts: CatalogParts) {
    this.#parts = parts;
  }

  /** @throws GaiosError UNKNOWN_STATE_MACHINE, and if the group does not run here */
  smIdIn(groupIdx: number, smName: string): number {
    const machines = this.#parts.machinesIn(groupIdx).map(namesOf);
    // A machine that a release lacks keeps its name, which that release may have given to another.
    const [found] = machines
      .filter((each) => each.smName === smName)
      .toSorted((a, b) => b.version - a.version);
    if (found !== undefined) return found.smId;
    const known = machines.map(
      (each) => each.smName ?? `${each.smId} (${each.className}, without \`static smName\`)`,
    );
    throw unknownName(groupIdx, smName, known);
  }

  /** All that runs here. @throws GaiosError if the group `wanted` does not */
  list(wanted: number): Listing {
    const { groupIdxs, machinesIn } = this.#parts;
    machinesIn(wanted);
    const all = groupIdxs();
    const machines = new Map<string, ListedMachine & { readonly groupIdxs: number[] }>();
    for (const groupIdx of all)
      for (const machine of machinesIn(groupIdx)) {
        const key = keyOf(namesOf(machine));
        if (!machines.has(key)) machines.set(key, { ...this.#listed(machine), groupIdxs: [] });
        machines.get(key)?.groupIdxs.push(groupIdx);
      }
    return { groupIdxs: all, machines: [...machines.values()] };
  }

  #listed(machine: Catalogued): Omit<ListedMachine, 'groupIdxs'> {
    const { replica } = machine;
    const { definition, versions } = replica;
    const { smId, className, smName } = namesOf(machine);
    const inForce = inForceOf(machine) ?? definition;
    const isReleased = inForce.release !== undefined;
    const fromNow = isReleased ? [inForce, definition] : versions.all.slice(versions.all.indexOf(inForce));
    const members = replica.describe(inForce).map((member): ListedMember => {
      const { name, kind } = member;
      const first = fromNow.find((each) => each.find(kind, name)) as Definition;
      return { ...member, ...this.#argumentOf(first, kind, name) };
    });
    const { groups } = isReleased ? inForce : definition;
    return {
      smId,
      ...(smName !== undefined && { smName }),
      className,
      ...(groups > 0 && { groups }),
      members,
      offersWatch: inForce.offersWatch,
    };
  }

  #argumentOf(
    definition: Definition,
    kind: ListedMember['kind'],
    name: string,
  ): Pick<ListedMember, 'argument'> {
    const member = definition.member(kind, name);
    if (member.schema === undefined) return {};
    const argument = this.#arguments.get(member) ?? {
      schema: jsonSchemaOf(member.schema),
      isOptional: succeeds(() => definition.check(kind, name, encodeValue(undefined))),
    };
    this.#arguments.set(member, argument);
    return { argument };
  }
}

const inForceOf = (machine: Catalogued): Definition | undefined =>
  machine.peek((replica, groupIdx) => replica.inForce(groupIdx));

const namesOf = (
  machine: Catalogued,
): { smId: number; className: string; smName: string | undefined; version: number } => {
  const { replica } = machine;
  const inForce = inForceOf(machine);
  const { name: className, version } = inForce?.release === undefined ? replica.definition : inForce;
  return { smId: replica.smId, className, smName: smNameOf(replica, inForce), version };
};

/** A check that is asynchronous is not waited for, and counts as failed. */
const succeeds = (check: () => unknown): boolean => {
  try {
    const result = check();
    if (isThenable(result)) Promise.resolve(result).catch(() => {});
    return !isThenable(result);
  } catch {
    return false;
  }
};
