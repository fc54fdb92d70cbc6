/** The ids of the recipes' machines, far from those that users choose. */

export const LOCK_SM_ID = 99_000_001;
export const QUEUE_SM_ID = 99_000_002;
export const MAP_SM_ID = 99_000_003;
