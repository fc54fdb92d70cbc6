/** `@gaios/backups/libraries/internal`: the libraries for S3 and tar. Only lazy-libraries.ts and `gaios` import this file. */

import { AwsV4Signer } from 'aws4fetch';

export { createTarDecoder, createTarPacker } from 'modern-tar';

/** The types of aws4fetch need those of a browser, so they stay out of this file's declarations. */
export interface S3Request {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly region: string;
  readonly method: string;
  readonly url: string;
  readonly headers: Record<string, string>;
}

/** Resolves with the request's headers and its signature. */
export const signS3 = (request: S3Request): Promise<{ readonly headers: Headers }> =>
  new AwsV4Signer({ ...request, service: 's3' }).sign();
