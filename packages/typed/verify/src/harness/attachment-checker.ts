/** Compares attachments with what was sent (verify/README.md, S9). */

import { violated } from '@gaios/testkit-base/internal';
import { attachmentOf, digestOf, type Attachment, type Digest } from '@gaios/verify/harness/attachments';

/** `where` names what had the attachment. */
export const checkDigest = (where: string, digest: Digest | undefined): void => {
  if (digest === undefined) return;
  const [number, text, bytes] = digest;
  const [, sentText, sentBytes] = digestOf(attachmentOf(number));
  if (text !== sentText) violated('values', `${where} has another text than attachment ${number} had`);
  if (bytes !== sentBytes) violated('values', `${where} has other bytes than attachment ${number} had`);
};

export const checkAttachment = (where: string, attachment: Attachment | undefined): void =>
  checkDigest(where, attachment && digestOf(attachment));
