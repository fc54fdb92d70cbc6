import type { AnyMachine, EffectResultOf, EffectsOf, MachineClass } from '@gaios/machine/caller';
import type { Performer, PerformerExport, PerformOptions } from '@gaios/services/internal';

/** Makes an element of `performers`, which the module of `gaios serve` may export. It takes what `node.perform` takes. */
export const performer = <M extends AnyMachine, Name extends keyof EffectsOf<M> & string>(
  machineClass: MachineClass<M>,
  name: Name,
  perform: Performer<EffectsOf<M>[Name], EffectResultOf<M[Name & keyof M]>>,
  options: PerformOptions<EffectsOf<M>[Name]> = {},
): PerformerExport => [machineClass, name, perform, options];
