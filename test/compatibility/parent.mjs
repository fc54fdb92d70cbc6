/** The side of a service that answers `Service` in `processes.ts`. */

/** None of these may occur. */
const FAULTS = [
  'auditDivergence',
  'checkpointDivergence',
  'checkpointRemoved',
  'copyRefused',
  'diskReplaced',
  'divergence',
  'groupStopped',
  'logDamaged',
  'logRepaired',
  'machineSetAside',
  'messageRejected',
  'peerRefused',
  'stalled',
  'storageError',
];

/** Reports installed checkpoints. A listener would miss one that a group installs while `Node.run` waits for another group. */
export const logger = {
  log: (_level, message, installed) => {
    if (message === 'checkpoint installed') process.send({ installed });
  },
};

/** Reports the node's faults to the parent, and lets it call the node's methods and `ownMethods`. */
export const serveParent = (node, ownMethods) => {
  for (const name of FAULTS) node.on(name, (event) => process.send({ fault: { name, event } }));
  answerParent(ownMethods, node);
};

/** Lets the parent call `ownMethods`, and then those of `node`. */
export const answerParent = (ownMethods, node = {}) => {
  process.on('message', ({ id, method, args }) => {
    const call = async () => await (ownMethods[method] ?? node[method]).apply(node, args);
    call().then(
      (result) => process.send({ id, result }),
      ({ code, message }) => process.send({ id, error: { code, message } }),
    );
  });
  process.on('disconnect', () => process.exit());
  process.send({ id: 0 });
};
