import { BulkText, bytesOf, type Reply } from '../../src/resp/reply.ts';

/** Converts text in a reply to bytes, because both look the same to a client. */
export const sent = (reply: Reply): Reply => {
  if (reply instanceof BulkText) return bytesOf(reply);
  return Array.isArray(reply) ? (reply as readonly Reply[]).map(sent) : reply;
};
