/**
 * The advice to the operator for a slot with two owners, or none. It is in this package because `gaios status` needs it
 * too, and does not load the engine.
 */
export const CONFLICT_ADVICE =
  'Run `gaios slots assign` (docs/reference/slots.md, "After a repair or a partial restore")';
