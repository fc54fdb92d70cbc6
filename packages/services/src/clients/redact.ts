/** Removes a client's credentials from a text for the log. A hook may quote them whole or in part, as sent or decoded. */

import type { IncomingHttpHeaders } from 'node:http';
import { unescape } from 'node:querystring';

export interface Credentials {
  readonly token: string | undefined;
  readonly headers?: Readonly<IncomingHttpHeaders>;
}

/** This many characters in a row count as a quote. Hiding shorter pieces would garble the text. */
const PIECE_LENGTH = 8;

/** Any other header may carry a credential. */
const PUBLIC_HEADER =
  /^(?::(?:authority|method|scheme)|host|origin|connection|upgrade|user-agent|accept(?:-.*)?|content-(?:type|length)|sec-fetch-.*)$/;

/** Node.js reads headers as Latin-1, and most clients write UTF-8. */
const formsOf = (sent: string): string[] => [sent, unescape(sent), Buffer.from(sent, 'latin1').toString()];

/** `user:password`, and the password. */
const basicOf = (authorization = ''): string[] => {
  const [, encoded] = /^Basic +(.+)$/i.exec(authorization) ?? [];
  const pair = Buffer.from(encoded ?? '', 'base64').toString();
  return [pair, pair.slice(pair.indexOf(':') + 1)];
};

const piecesOf = (text: string): string[] =>
  Array.from({ length: text.length - PIECE_LENGTH + 1 }, (_, at) => text.slice(at, at + PIECE_LENGTH));

/** Returns a function that replaces each quote of the credentials by `[hidden]`. */
export const redactor = ({ token = '', headers = {} }: Credentials): ((text: string) => string) => {
  const certain = [...formsOf(token), ...basicOf(headers.authorization)].filter((each) => each !== '');
  const possible = Object.entries(headers)
    .flatMap(([name, value]) => (PUBLIC_HEADER.test(name) ? [] : (value ?? [])))
    .flatMap(formsOf);
  const pieces = new Set([...certain, ...possible].flatMap(piecesOf));
  const short = certain.filter(({ length }) => length < PIECE_LENGTH);
  return (text) => {
    let redacted = '';
    let hiddenUpTo = -1;
    for (let at = 0; at < text.length; at++) {
      const piece = text.slice(at, at + PIECE_LENGTH);
      const quote = pieces.has(piece) ? piece : short.find((each) => piece.startsWith(each));
      if (quote !== undefined) {
        if (at > hiddenUpTo) redacted += '[hidden]';
        hiddenUpTo = Math.max(hiddenUpTo, at + quote.length);
      } else if (at >= hiddenUpTo) redacted += text[at];
    }
    return redacted;
  };
};
