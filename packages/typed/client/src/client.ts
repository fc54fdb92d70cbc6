/** Adds the handles of typed machines to a client. */

import {
  connectBase,
  type Addresses,
  type BaseClient,
  type ConnectOptions,
  type Platform,
} from '@gaios/client-base/internal';
import type { HandleOptions } from '@gaios/handles/internal';
import type {
  AllGroupsHandle,
  AllGroupsOptionsOf,
  AnyMachine,
  Handle,
  HandleOptionsOf,
  KeylessMachine,
  KeylessOptionsOf,
  MachineClass,
  StrictClass,
} from '@gaios/machine/caller';
import { MachineHandles } from '@gaios/machine/caller/internal';

export interface Client extends BaseClient {
  /**
   * Returns a handle for a typed machine, given its `smId` and its type: `client.machine<Bank>(1)`.
   * @throws GaiosError INVALID_ARGUMENT
   */
  machine<M extends AnyMachine>(
    machine: number | (MachineClass<M> & { readonly '~strict'?: undefined }),
    options?: HandleOptions,
  ): Handle<M>;
  /**
   * Returns a handle for a typed machine. A class with `static groups` needs a `key`. If you do not want to import the
   * class, pass its `smId` and its type: `client.machine<typeof Wallet>(1, { key })`. Handles are cheap, so make one
   * wherever you need it. Commands to one machine run once and in call order, even through different handles.
   * @throws GaiosError INVALID_ARGUMENT
   */
  machine<Class extends StrictClass>(
    machine: number | Class,
    ...options: HandleOptionsOf<Class>
  ): Handle<Class['prototype']>;
  /**
   * Returns a handle without a key, which has the members that derive their keys (docs/typed/keys.md). Its commands keep their
   * order among themselves, but not with those of handles that have a key.
   * @throws GaiosError INVALID_ARGUMENT
   */
  machine<Class extends StrictClass>(
    machine: number | Class,
    ...options: KeylessOptionsOf<Class, 'client'>
  ): Handle<KeylessMachine<Class>>;
  /**
   * Returns a handle whose calls go to every group of a class with `static groups`, and give each group's result or error.
   * Such a call is no transaction.
   * @throws GaiosError INVALID_ARGUMENT
   */
  allGroups<Class extends StrictClass & { readonly groups: number }>(
    machine: number | Class,
    ...options: AllGroupsOptionsOf<Class, 'client'>
  ): AllGroupsHandle<Class['prototype']>;
}

export const connectOn = async (
  platform: Platform,
  addresses: Addresses,
  options: ConnectOptions,
): Promise<Client> => {
  const { client, handles } = await connectBase(MachineHandles, platform, addresses, options);
  return {
    ...client,
    machine: (machine: number | MachineClass, where?: object) => handles.machine(machine, where) as never,
    allGroups: (machine: number | MachineClass, given?: object) => handles.allGroups(machine, given) as never,
  };
};
