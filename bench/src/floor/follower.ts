/** A follower of the floor. It appends each message as it came, votes, and then executes the frames that are chosen. */

import type { Executor } from './executor.ts';
import { chosenUpToOf, frameAt, numberOf, voteFor } from './frames.ts';
import type { Journal } from './journal.ts';
import type { Link } from './links.ts';

export const follow = (leader: Link, journal: Pick<Journal, 'commit'>, executor: Executor): void => {
  const accepted: Buffer[] = [];
  leader.on('message', (message) => {
    for (let at = 0; at < message.length; at += accepted.at(-1)!.length) accepted.push(frameAt(message, at));
    const last = accepted.at(-1)!;
    journal.commit(message);
    leader.send(voteFor(last));
    // No frame says that it is chosen itself, so the last one always stays.
    const chosenUpTo = chosenUpToOf(last);
    while (numberOf(accepted[0]!) <= chosenUpTo) executor.execute(accepted.shift()!);
  });
};
