/** Checks the request of a live view as that of any view. */

import type { LiveAnswer } from '@gaios/handles/internal';
import { timeLeft } from '@gaios/engine/internal';
import { type CallRequest, type RequestOptions, checkLiveArgument } from '@gaios/services/internal';
import { checkCallInTime } from './calls.ts';
import type { MachineEndpoint } from './endpoint.ts';

export const liveView = async (
  machine: MachineEndpoint,
  request: CallRequest<'live'>,
  options: RequestOptions,
): Promise<LiveAnswer> => {
  checkLiveArgument(request.argument);
  const left = timeLeft(machine.shared.clock, options);
  const { definition, argument } = await checkCallInTime(
    machine,
    { ...request, kind: 'view' },
    left,
    options.guard,
  );
  machine.checkSplit();
  // A copy, since it is kept for long, and shares its memory with other arguments.
  return machine.liveViews.answer({ ...request, argument: new Uint8Array(argument) }, definition, left());
};
