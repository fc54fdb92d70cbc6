/** `gaios machine show`: a part of a state in memory (docs/typed/data.md). */

import { INSPECT_LIMITS } from '@gaios/operations/internal';
import type { Excerpt } from '@gaios/serving/internal';
import type { Register } from '@gaios/cli-base/calls/internal';
import { finishAdmin } from '@gaios/cli-base/tools/internal';
import { askGroups, jsonOf, tellErrors, withInspectOptions, type InspectFlags } from '../../inspect/ask.ts';
import { excerptJson, excerptText } from '../../inspect/excerpt-text.ts';

export const registerShow: Register = (family, io) => {
  const command = family
    .command('show')
    .description('print a part of the state of a typed machine in memory')
    .argument('<machine>', "the machine's smName, class name or id")
    .argument(
      '[path]',
      'such as accounts.ann or accounts["ann@example.org"].cards[0] (default: the whole state)',
    )
    .action(async (machine: string, path: string | undefined, flags: InspectFlags) => {
      const answers = await askGroups<Excerpt>(
        { machine, path: '/machine/state', parameters: [['path', path ?? '']] },
        flags,
        io,
      );
      if (flags.json) io.out(jsonOf(answers, flags, (result) => `"value":${excerptJson(result)}`));
      else
        for (const { groupIdx, result } of answers.filter((each) => 'result' in each))
          io.out(`${flags.allGroups ? `group ${groupIdx}: ` : ''}${excerptText(result)}\n`);
      tellErrors(answers, flags, io);
    });
  const what = 'maximum number of entries of each object, array, Map or Set';
  withInspectOptions(command, { what, ...INSPECT_LIMITS.entries });
  finishAdmin(command, 'gaios machine show Wallet accounts.ann', 'gaios machine show Wallet --all-groups');
};
