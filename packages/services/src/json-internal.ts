/** `@gaios/services/json/internal`: values as the client port spells them. It does not load the engine, so commands start quickly. */
export { parseArgument, toJson } from './clients/json.ts';
