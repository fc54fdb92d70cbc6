/** `@gaios/testkit/transport-conformance`: tests for a `Transport`. */
export { transportConformance, type TransportFixture } from '@gaios/testkit-base';
