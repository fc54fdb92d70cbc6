/** The autopilot's messages, which proto/src/node-messages/autopilot.ts describes. */

import type { PeerPayload } from '@gaios/proto';

export type AutopilotMessage = Extract<PeerPayload, { kind: 'autopilot' }>['message'];
export type AutopilotMessageOf<K extends AutopilotMessage['kind']> = Extract<AutopilotMessage, { kind: K }>;
export type Phase = AutopilotMessageOf<'Presence'>['phase'];
export type GroupReport = AutopilotMessageOf<'Presence'>['groups'][number];
export type Order = AutopilotMessageOf<'Orders'>['orders'][number];
