/** The fixed bounds of the client port. docs/reference/limits.md lists them; those of a frame are in `@gaios/proto/client`. */

const MiB = 1024 * 1024;

/** From the first packet to the hello, or to the end of an HTTP request, ms. */
export const HELLO_MS = 5_000;
/** What a WebSocket may send before it is welcomed. */
export const HELLO_BYTES_MAX = 32 * 1024;
/** A connection that sends nothing for this long is closed, ms. Clients dial again when they need it. */
export const IDLE_MS = 60_000;
/** The longest attempt, ms. A client with more time makes another. */
export const ATTEMPT_MS_MAX = 60_000;
/** With more than this unread, a connection gets OVERLOADED in place of answers. With twice as much it is closed. */
export const UNREAD_BYTES_MAX = 8 * MiB;
/** What all sockets may hold. Beyond it, those that hold most are closed. */
export const BUFFERED_BYTES_MAX = 128 * MiB;
/** The arguments of the unanswered calls of one connection, and of all. */
export const CALL_BYTES_MAX = 16 * MiB;
export const ALL_CALL_BYTES_MAX = 128 * MiB;
/** What a call counts besides its argument. */
export const CALL_BYTES = 1_024;
/** The body of an HTTP request. JSON is longer than the argument that it stands for. */
export const BODY_BYTES_MAX = 2 * MiB;
/** For an asynchronous `authenticate`, ms. A client waits for its welcome a little longer, and so learns the reason. */
export const AUTHENTICATE_MS = 4_000;
/** The default of `clients.reauthenticateEveryMs`. */
export const REAUTHENTICATE_MS = 5 * 60_000;
/** How long a caller stays connected while `authenticate` cannot decide about it, ms. */
export const UNCONFIRMED_MS_MAX = 60 * 60_000;
/** An error of `authenticate` that comes sooner is no timeout, whatever its text says, ms. */
export const LATE_ERROR_MS = 100;
/** How long after its expiry a token is no final refusal, ms. Its source may renew it late, or have a slower clock. */
export const TOKEN_RENEWAL_MS = 30_000;
/** The refusal of a token that has just expired waits this long, ms. The client dials again as soon as it gets it. */
export const EXPIRED_PAUSE_MS = 500;
/** For an asynchronous `authorize`, ms. */
export const AUTHORIZE_MS = 5_000;
/**
 * An HTTP connection may be idle for this long between requests, ms. A proxy must be the first to close it, or it loses a
 * request now and then. Load balancers keep theirs for up to ten minutes.
 */
export const KEEP_ALIVE_MS = 620_000;
