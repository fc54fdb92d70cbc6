/** The step for a slot with two owners, or none. `gaios status` needs this text too, and loads no engine. */
export const CONFLICT_ADVICE =
  'Run `gaios slots assign` (docs/reference/slots.md, "After a repair or a partial restore")';
