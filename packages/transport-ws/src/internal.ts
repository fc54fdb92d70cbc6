/** `@gaios/transport-ws/internal`: what the other packages of Gaios need of this one. Any release may change it. */

export { OwnCertificate } from './certificates/certificates.ts';
export { TlsReloader } from './certificates/tls-files.ts';
export type { TlsSource } from './certificates/tls-source.ts';
export type { TlsFiles, TlsOptions } from './certificates/types.ts';
export { Connections, type OpenConnection } from './listening/connections.ts';
export { Listener } from './listening/listener.ts';
