/** Names for the answers of the admin port that several files use. */

import type { ProgressEvent } from 'gaios/engine';
import type { AnswerOf } from '@gaios/operations/internal';

export type PlanAnswer = AnswerOf<'/membership/plan'>;
/** In JSON, `behind` is `null` for a node that has not answered. */
export type WirePlan = Extract<PlanAnswer['groups'][number], { plan: unknown }>['plan'];
export type ChangeAnswer = AnswerOf<'/membership/change'>;
export type CheckpointAnswer = AnswerOf<'/checkpoint/create'>;
export type WireProgress = { readonly groupIdx: number } & ProgressEvent;
