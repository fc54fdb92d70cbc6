/** A sequencer for Jest that starts the files in the order of its arguments. Jest's own would go by their size. */
export default class GivenOrder {
  sort(tests) {
    return tests;
  }

  cacheResults() {}
}
