/** A fault of a proxy: it passes the commands of one client on through the connection of another subject. */

import { decodeValue } from '@gaios/codec';
import {
  CLIENT_VERSION,
  answerFromWire,
  decodeClientFrame,
  decodeNodeFrame,
  encodeClientFrame,
} from '@gaios/proto/client';
import type { WireRequest } from '@gaios/proto/client';
import type { MemoryClientNetwork } from '@gaios/testkit-base/internal';

/** The commands in a frame of a client. They name its session. */
export const commandsIn = (frame: Uint8Array): WireRequest[] =>
  decodeClientFrame(frame).requests.filter(({ session, name }) => session !== '' && name !== '');

/** Calls `answered` for each reply: with its status, or with its error code if it has failed. */
export const mixUp = (
  network: MemoryClientNetwork,
  {
    nodeId,
    token,
    requests,
  }: { readonly nodeId: number; readonly token: string; readonly requests: WireRequest[] },
  answered: (ending: string, request: WireRequest) => void,
): void => {
  const socket = network.opener('proxy')(network.urlOf(nodeId), {
    received: (frame) => {
      const { welcome, answers } = decodeNodeFrame(frame);
      if (welcome) socket.send(encodeClientFrame({ requests }));
      for (const answer of answers.filter(({ failure }) => !failure)) {
        const { status, value } = answerFromWire('command', answer);
        const [ending] = status === 'failed' ? (decodeValue(value) as [string]) : [status];
        answered(
          ending,
          requests.find(({ id }) => id === answer.id)!,
        );
      }
      if (answers.length > 0) socket.close();
    },
    closed: () => {},
  });
  socket.send(
    encodeClientFrame({ hello: { versionMin: CLIENT_VERSION, versionMax: CLIENT_VERSION, token } }),
  );
};
