/** Gives a strict machine its entries without a node. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { encodeEntry, replicaOf } from '@gaios/machine';

export const random = { nextInteger: () => 0x1111_1111 };

/** `values` gets the entries. */
export const byHand = (machine, values = []) => {
  const replica = replicaOf(machine);
  let [instanceId, version] = [0, 0];
  const bytes = (value) =>
    machine.execute(value, { groupIdx: 0, instanceId: ++instanceId, batchIndex: 0, nowMs: 1_000 });
  const execute = (entry) => {
    values.push(encodeEntry({ version, ...entry }, random));
    return bytes(values.at(-1));
  };
  return {
    machine,
    bytes,
    execute,
    revision: () => replica.header(0).revision ?? 1,
    /** To the next version of the class. */
    upgrade: (revision) => {
      const { rules } = replica.versions.all.find((each) => each.version > version);
      const entry = rules.prepareUpgrade({ groupIdx: 0, nowMs: 1_000, revision }, version, []);
      execute(entry);
      version = entry.to;
    },
    /** The result, or else the status of the reply. */
    call: (name, value?) => {
      const command = {
        kind: 'command',
        name,
        argument: encodeValue(value),
        session: '',
        number: 0,
        floor: 0,
      };
      const reply = execute({ kind: 'commands', commands: [command] });
      return reply.status === 'result' ? decodeValue(reply.value) : reply.status;
    },
  };
};
