/** `@gaios/backups/libraries/internal`: the libraries for S3 and tar. Only lazy-libraries.ts and `gaios` import this file. */
export { AwsV4Signer } from 'aws4fetch';
export { createTarDecoder, createTarPacker } from 'modern-tar';
