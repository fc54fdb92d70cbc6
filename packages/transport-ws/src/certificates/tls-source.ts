/** What a port needs in order to follow renewed certificates. */

import type { TlsOptions } from './types.ts';

export interface TlsSource {
  readonly current: TlsOptions;
  /** Registers a listener for renewed certificates. It is called only with certificates that have passed the checks. */
  onChange(listener: (tls: TlsOptions) => void): void;
}
