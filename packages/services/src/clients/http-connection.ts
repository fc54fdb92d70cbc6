/** What the HTTP requests of one connection share, so that it is made only once. They come one after the other. */

import { timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders, ServerResponse } from 'node:http';
import type { Admitted } from './hooks.ts';

interface Admission {
  readonly authorization: Buffer;
  readonly origin: string | undefined;
  readonly client: Admitted;
}

export class HttpConnection {
  /** The response that is being worked on. */
  latest: ServerResponse | undefined;
  /** Aborts when a caller leaves without its answer, which ends the connection. */
  readonly left: AbortController = new AbortController();
  #admission: Admission | undefined;

  /** Only for a client whose admission cannot end, such as one with a token of `clients.token`. */
  remember({ authorization = '', origin }: IncomingHttpHeaders, client: Admitted): void {
    this.#admission = { authorization: Buffer.from(authorization), origin, client };
  }

  /** The remembered client, if these headers are the same. A proxy may send the requests of several clients on one connection. */
  clientWith({ authorization, origin }: IncomingHttpHeaders): Admitted | undefined {
    const known = this.#admission;
    if (known === undefined || authorization === undefined || origin !== known.origin) return undefined;
    const given = Buffer.from(authorization);
    const isSame = given.length === known.authorization.length && timingSafeEqual(given, known.authorization);
    return isSame ? known.client : undefined;
  }
}
