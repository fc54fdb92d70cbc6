/** What the other packages of Gaios need of this one. Users get it from `gaios/engine`. */

export type { Alarm, AlarmQuery } from './alarm-queries.ts';
export { GroupAlarms, type AlarmContext, type AlarmFunction } from './alarms.ts';
export { KeyedStateMachine, type AnswerContext, type ApplyContext } from './keyed-state-machine.ts';
