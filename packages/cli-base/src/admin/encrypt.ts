/** Opens a connection to an admin port that is encrypted with the secret of the nodes. */

import { once } from 'node:events';
import { connect, type TLSSocket } from 'node:tls';
import { clientPsk, isLoopbackIp, mismatchOf, pskOf } from '@gaios/operations/client/internal';

interface Target {
  readonly host: string;
  readonly port: number;
  readonly timeout?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Why a port does not speak TLS with the secret. */
export type Refusal = NonNullable<ReturnType<typeof mismatchOf>>;

/**
 * Tries the secrets in turn. Resolves with undefined if a port on loopback takes none of them: reading needs no secret
 * there, so the request is left to plain HTTP. Rejects with the socket's error.
 */
export const encrypted = async (
  { host, port, timeout, signal }: Target,
  secrets: readonly Uint8Array[],
): Promise<TLSSocket | Refusal | undefined> => {
  let refusal: Refusal | undefined;
  for (const secret of secrets) {
    const socket = connect({ host, port, ...clientPsk(pskOf(secret, 'admin')) });
    let isLocal = false;
    socket.once('connect', () => (isLocal = isLoopbackIp(socket.remoteAddress ?? '')));
    const giveUp = (): void => void socket.destroy(new Error('no answer in time'));
    socket.setTimeout(timeout ?? 0).once('timeout', giveUp);
    try {
      await once(socket, 'secureConnect', signal && { signal });
      return socket.off('timeout', giveUp);
    } catch (error) {
      socket.destroy();
      const mismatch = mismatchOf(error as Error, socket);
      if (mismatch === undefined) throw error;
      if (!isLocal) refusal = mismatch;
    }
  }
  return refusal;
};
