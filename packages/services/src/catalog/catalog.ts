/** Which machines this node runs, and what clients can call of them. */

import { encodeValue } from '@gaios/codec';
import type { Definition, MachineReplica } from '@gaios/machine';
import type { MemberDescription } from '@gaios/machine/caller';
import { GaiosError, printable } from '@gaios/sm-base';
import { isThenable } from '@gaios/engine/internal';
import { jsonSchemaOf, type JsonSchema } from './json-schema.ts';
import { MachineNames, smNameOf } from './names.ts';

export interface ListedMember extends MemberDescription {
  /** Absent if the member takes no argument. */
  readonly argument?: { readonly schema: JsonSchema; readonly isOptional: boolean };
}

/** An element of the answer to `GET /machines`. */
export interface ListedMachine {
  readonly smId: number;
  readonly smName?: string;
  /** Only for people, since a minifier or a new version may change it. */
  readonly className: string;
  /** Its `static groups`. */
  readonly groups?: number;
  /** The groups that run it. */
  readonly groupIdxs: readonly number[];
  readonly members: readonly ListedMember[];
  /** Whether clients may watch all its events, and not only its feeds. */
  readonly offersWatch: boolean;
}

export interface Listing {
  /** The groups that it covers, with or without machines. */
  readonly groupIdxs: readonly number[];
  readonly machines: readonly ListedMachine[];
}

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
  readonly names = new MachineNames();
  readonly #parts: CatalogParts;
  /** By member. A conversion takes milliseconds, and any client may ask. */
  readonly #arguments = new WeakMap<object, NonNullable<ListedMember['argument']>>();

  constructor(parts: CatalogParts) {
    this.#parts = parts;
  }

  /** @throws GaiosError UNKNOWN_STATE_MACHINE, and if the group does not run here */
  smIdIn(groupIdx: number, smName: string): number {
    const replicas = this.#parts.machinesIn(groupIdx).map(({ replica }) => replica);
    const found = replicas.find((each) => smNameOf(each) === smName);
    if (found !== undefined) return found.smId;
    const known = replicas.map(
      (each) => smNameOf(each) ?? `${each.smId} (${each.name}, without \`static smName\`)`,
    );
    const detail = `group ${groupIdx} has no machine with the name "${printable(smName.slice(0, 80))}"; it has ${known.join(', ') || 'none'}`;
    throw new GaiosError('UNKNOWN_STATE_MACHINE', detail, { facts: { groupIdx } });
  }

  /** All that runs here. @throws GaiosError if the group `wanted` does not */
  list(wanted: number): Listing {
    const { groupIdxs, machinesIn } = this.#parts;
    machinesIn(wanted);
    const all = groupIdxs();
    const machines = new Map<string, ListedMachine & { readonly groupIdxs: number[] }>();
    for (const groupIdx of all)
      for (const machine of machinesIn(groupIdx)) {
        const { smId, name: className } = machine.replica;
        const key = keyOf({ smId, className, smName: smNameOf(machine.replica) });
        if (!machines.has(key)) machines.set(key, { ...this.#listed(machine), groupIdxs: [] });
        machines.get(key)?.groupIdxs.push(groupIdx);
      }
    return { groupIdxs: all, machines: [...machines.values()] };
  }

  #listed(machine: Catalogued): Omit<ListedMachine, 'groupIdxs'> {
    const { replica } = machine;
    const { smId, name: className, definition, versions } = replica;
    const inForce = machine.peek((_, groupIdx) => replica.inForce(groupIdx)) ?? definition;
    const fromNow = versions.all.slice(versions.all.indexOf(inForce));
    const members = replica.describe(inForce).map((member): ListedMember => {
      const { name, kind } = member;
      const first = fromNow.find((each) => each.find(kind, name)) as Definition;
      return { ...member, ...this.#argumentOf(first, kind, name) };
    });
    const [smName, { groups }] = [smNameOf(replica), definition];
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

/** Groups may use one smId for different classes. */
export const keyOf = (machine: { smId: number; className: string; smName?: string | undefined }): string =>
  `${machine.smId} ${machine.smName ?? `(${machine.className})`}`;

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
