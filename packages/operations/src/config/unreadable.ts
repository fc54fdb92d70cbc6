/** Thrown by the parsers. The message goes after the name of the setting or file. */
export class Unreadable extends Error {}
