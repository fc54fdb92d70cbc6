/** How a caller learns that it and a port disagree on TLS. */

interface HttpAnswer {
  readonly statusCode?: number | undefined;
  readonly headers: { readonly upgrade?: string | undefined };
}

/** Whether a port has answered plain HTTP by saying that it speaks TLS (RFC 2817, section 4.2). */
export const asksForTls = ({ statusCode, headers }: HttpAnswer): boolean =>
  statusCode === 426 && headers.upgrade?.startsWith('TLS/') === true;

/** Whether this is the message of OpenSSL for an answer that is no TLS record. */
export const meansNoTls = (message: string): boolean =>
  /wrong version number|packet length too long/.test(message);
