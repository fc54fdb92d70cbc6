/** What a port needs in order to follow renewed certificates. */

import type { TlsOptions } from './types.ts';

export interface TlsSource {
  readonly current: TlsOptions;
  /** The listener gets only material that has been checked. */
  onChange(listener: (tls: TlsOptions) => void): void;
}
