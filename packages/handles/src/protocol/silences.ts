/** How a view that may have blocked a node is sent again (packages/typed/serving/README.md, "Readers"). */

import { GaiosError, printable } from '@gaios/sm-base';

/** The facts of the error of a view whose node has fallen silent, or has died. */
export const SILENCE = { isSilent: true } as const;

export const isSilence = (error: unknown): boolean =>
  error instanceof GaiosError && error.facts['isSilent'] === true;

/**
 * After a second silence, only a node that the view cannot block may run it. So on both wires it travels under a kind of
 * its own. A refusal reaches the handle as NOT_DEPLOYED.
 */
export const needsBound = (request: {
  readonly kind: string;
  readonly silences?: number | undefined;
}): boolean => request.kind === 'view' && (request.silences ?? 0) > 1;

export const notRepeated = (name: string, cause: GaiosError): GaiosError => {
  const detail = `two nodes fell silent while they had the view ${printable(name)}, so it is not repeated. If it is slow, let it run in a reader`;
  return new GaiosError('UNAVAILABLE', detail, { facts: { name, reason: 'NOT_REPEATED' }, cause });
};
