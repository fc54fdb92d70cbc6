/** The handlers that this node has given up, with their callers for those who may see values. */

import type { GivenUpRow, Overview } from 'gaios/console-data';
import type { VNode } from 'preact';
import { Access, askForValues, type Secret } from './access.tsx';
import type { Client } from './client.ts';
import { usePoll } from './hooks.ts';
import { Command } from './command.tsx';
import { GroupLink } from './parts.tsx';

interface Props extends Secret, Pick<Overview, 'givenUp'> {
  readonly client: Client;
  readonly valuesNeed: NonNullable<Overview['valuesNeed']>;
}

type Called = GivenUpRow & { readonly subject?: string };

const keyOf = ({ groupIdx, instanceId, name }: GivenUpRow): string => `${groupIdx}/${instanceId}/${name}`;

export const GivenUp = (props: Props): VNode => {
  const { client, givenUp, secret, valuesNeed } = props;
  const { data } = usePoll<{
    called: readonly Called[] | undefined;
    secret: CryptoKey | undefined;
  }>(async () => {
    const ask = (): Promise<{ givenUp: Called[] }> => client.json('/machine/given-up', secret);
    return { called: (await askForValues(valuesNeed, secret, ask))?.givenUp, secret };
  }, [client, secret]);
  return (
    <section class="card machines" aria-label="Handlers that cannot finish">
      <div class="heading">
        <h2>Handlers that cannot finish</h2>
        {data && (
          <Access
            {...props}
            what="callers"
            isShown={data.called !== undefined}
            isRefused={secret !== undefined && data.secret === secret}
          />
        )}
      </div>
      {givenUp.map((row) => {
        const { subject } = data?.called?.find((each) => keyOf(each) === keyOf(row)) ?? {};
        return (
          <div class="facts" key={keyOf(row)}>
            <p class="error">
              This node has given up the {row.kind} {row.machine}.{row.name} in{' '}
              <GroupLink groupIdx={row.groupIdx} />.
              {subject !== undefined && (
                <>
                  {' '}
                  It was called by <code>{subject}</code>.
                </>
              )}
            </p>
            <Command purpose="Skip it" command={`gaios machine skip --group ${row.groupIdx}`} />
          </div>
        );
      })}
    </section>
  );
};
