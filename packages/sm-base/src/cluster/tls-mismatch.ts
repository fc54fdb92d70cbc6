/** Recognizes the failures that occur when a caller uses TLS and the port does not, or the other way round. */

interface HttpAnswer {
  readonly statusCode?: number | undefined;
  readonly headers: { readonly upgrade?: string | undefined };
}

/** Whether a port has answered plain HTTP by saying that it speaks TLS (RFC 2817, section 4.2). */
export const asksForTls = ({ statusCode, headers }: HttpAnswer): boolean =>
  statusCode === 426 && headers.upgrade?.startsWith('TLS/') === true;

/** Whether this is one of the messages with which OpenSSL reports that the peer's answer is not a TLS record. */
export const meansNoTls = (message: string): boolean =>
  /wrong version number|packet length too long/.test(message);
