/** The version of the files of the log store. */

/** Raised when an older version could not read, or would misread, what this one writes. */
export const formatVersion = 8;
