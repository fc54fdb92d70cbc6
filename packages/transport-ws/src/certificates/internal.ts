/** `@gaios/transport-ws/internal`: what the other packages of Gaios need of this folder. Any release may change it. */

export type { TlsSource } from './tls-source.ts';
export type { TlsFiles, TlsOptions } from './types.ts';
export { OwnCertificate } from './certificates.ts';
export { TlsReloader } from './tls-files.ts';
