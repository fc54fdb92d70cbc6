/** The digest by which the pages of different replicas are compared. */

import { createHash } from 'node:crypto';
import type { SlotPage } from '@gaios/sm-base';

export const digestOf = ({ bytes, last }: SlotPage): string =>
  createHash('sha256').update(JSON.stringify(last)).update(bytes).digest('base64');
