/**
 * The reserved id of the membership machine. Repeats `SYSTEM_SM_ID` of sm-base, from which the core imports only types.
 */
export const SYSTEM_SM_ID_CORE = 100_000_000;
