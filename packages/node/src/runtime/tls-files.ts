/** Reads the option `tls`. */

import { readFileSync } from 'node:fs';
import type { TlsFiles, TlsOptions } from '../api/types.ts';

export const readTls = (tls: TlsOptions | TlsFiles): TlsOptions =>
  'caFile' in tls
    ? { ca: readFileSync(tls.caFile), cert: readFileSync(tls.certFile), key: readFileSync(tls.keyFile) }
    : tls;
