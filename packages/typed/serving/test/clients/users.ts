/** A cluster whose clients are users with tokens, and a client that sends whatever requests a test gives it. */

import { unchecked } from '../../../../node/src/index.ts';
import { z } from 'zod';
import { RemoteService } from '../../../../client-base/src/remote-service.ts';
import { Tokens } from '../../../../client-base/src/tokens.ts';
import { start } from '@gaios/test-harness/kinds';

export const accountsOn = (Numbers) =>
  class Accounts extends Numbers {
    static unfilteredWatch = true;
    add = this.command(z.coerce.number(), (amount, { caller }) => {
      const subject = caller?.subject ?? 'nobody';
      this.put(subject, this.numberOf(subject) + amount);
      this.emit({ subject, amount });
      return this.numberOf(subject);
    });
    whoCalls = this.command(({ caller }) => caller);
    whoReads = this.view(({ caller }) => caller);
    zeros = this.command(z.int(), (length) => new Uint8Array(length));
    limit = this.command(unchecked(), (limits) => this.setLimits(limits));
  };

/** A token is the JSON of its caller. */
export const tokenOf = (subject, more = {}) => JSON.stringify({ subject, ...more });
export const authenticate = ({ token }) => JSON.parse(token);

export const startUsers = async (Class, clients = {}, options = {}) => {
  const run = await start(Class, { clients: { authenticate, ...clients }, ...options }, { groupIdx: 0 });
  const { cluster, done } = run;
  const as = async (subject) => (await cluster.connect({ token: tokenOf(subject) })).machine(1);
  const requester = async (subject) => {
    const { clock, clientNetwork } = cluster;
    const ports = { clock, random: { next: () => 0 }, openSocket: clientNetwork.opener(subject) };
    const service = new RemoteService([clientNetwork.urlOf(1)], new Tokens(tokenOf(subject), clock), ports);
    await done(service.connect(5_000));
    return (request) => done(service.request({ groupIdx: 0, smId: 1, ...request }, { timeoutMs: 5_000 }));
  };
  return { ...run, as, requester };
};
