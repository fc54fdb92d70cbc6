/** A peer that passes the handshake with the secret of the tests, and then sends arbitrary bytes. */

import { createSecretKey, randomBytes } from 'node:crypto';
import type { Channel, Identity } from '@gaios/sm-base';
import type { WebSocket } from 'ws';
import { Handshake, protocolVersions, upgradePath } from '../src/index.ts';
import { pskOf } from '../src/secrets/psk.ts';
import { secret, webSocketWithSecret } from './support.ts';

export interface RawPeerOptions {
  readonly address: string;
  readonly self: Identity;
  readonly to: number;
  readonly channel?: Channel;
  readonly session?: string;
  readonly versions?: readonly [number, number];
}

export interface RawPeer {
  readonly ws: WebSocket;
  /** The code and reason of the close frame. */
  readonly closed: Promise<{ code: number; reason: string }>;
}

export async function connectRaw(options: RawPeerOptions): Promise<RawPeer> {
  const { address, self, to, channel = 'consensus', session, versions = protocolVersions } = options;
  const handshake = new Handshake({
    own: {
      commits: 0,
      ...self,
      versions,
      cluster: 'test',
      kind: 'node',
      role: 'dialler',
      session: session ?? randomBytes(16).toString('hex'),
      auth: 'psk',
      nonce: randomBytes(32).toString('hex'),
    },
    target: { to, channel },
    secret: createSecretKey(pskOf(secret, 'peers').psk),
    messageBytesMax: 8192,
    judge: () => undefined,
    admit: () => undefined,
  });
  const ws = webSocketWithSecret(address, upgradePath);
  const closed = new Promise<{ code: number; reason: string }>((resolve) => {
    ws.on('close', (code, reason) => resolve({ code, reason: reason.toString() }));
  });
  ws.on('error', () => {});
  await new Promise<void>((resolve, reject) => {
    void closed.then(({ reason }) => reject(new Error(reason)));
    ws.on('open', () => ws.send(handshake.begin()));
    ws.on('message', (data: Buffer) => {
      const step = handshake.receive(data);
      if (step.kind === 'refuse') return reject(new Error(step.refusal.reason));
      if (step.message) ws.send(step.message);
      if (step.kind === 'done') resolve();
      if (step.kind === 'done') ws.removeAllListeners('message');
    });
  });
  return { ws, closed };
}
