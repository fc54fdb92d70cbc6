/** `gaios autopilot`: pauses and resumes the changes that a cluster with `discover` makes by itself (docs/self-managing.md). */

import { ableFirst, askFirst } from '../../admin/ask.ts';
import { clientsOf, finishAdmin, type AdminFlags } from '../../admin/options.ts';
import { jsonLine, type Register } from '../../command.ts';

/** Enough for an election. */
const TIMEOUT_MS = 10_000;

const COMMANDS = [
  {
    name: 'pause',
    description: 'stop the changes of members, also across restarts; no node can join meanwhile',
    done: 'The autopilot is paused. Until you run `gaios autopilot resume`, no node can join, and a node that stops or fails keeps its votes.',
  },
  { name: 'resume', description: 'let the cluster change its members again', done: 'The autopilot is on.' },
];

export const registerAutopilot: Register = (parent, io) => {
  const autopilot = parent.command('autopilot').description('pause and resume a cluster that manages itself');
  for (const { name, description, done } of COMMANDS) {
    const command = autopilot
      .command(name)
      .description(description)
      .action(async (flags: AdminFlags) => {
        const all = ableFirst(await clientsOf(flags, io));
        // During the rolling restart that turns `discover` on or off, only some nodes have an autopilot.
        const managed = all.filter(({ knownStatus }) => knownStatus?.autopilot !== undefined);
        const fields = { isPaused: name === 'pause', timeoutMs: TIMEOUT_MS };
        const answer = await askFirst(managed.length > 0 ? managed : all, (client) =>
          client.post('/autopilot', fields, { signal: io.signal, timeoutMs: TIMEOUT_MS }),
        );
        io.out(flags.json ? jsonLine(answer) : `${done}\n`);
      });
    finishAdmin(command, `gaios autopilot ${name} --admin 127.0.0.1:7201 --secret-file secret`);
  }
};
