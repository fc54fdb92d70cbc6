import { GaiosError } from '@gaios/sm-base';

export const invalid = (detail: string): GaiosError => new GaiosError('INVALID_ARGUMENT', detail);
