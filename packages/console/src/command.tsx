/** The page changes nothing. It shows the command that does, and says what else that command needs. */

import type { Credential, Remedy } from 'gaios/console-data';
import { createContext, type VNode } from 'preact';
import { useContext } from 'preact/hooks';

/** What the page's node demands of a command. */
export const ChangesNeed = createContext<Credential>('option');

const NEEDS: Readonly<Record<Credential, string>> = {
  secret: 'Add --secret-file with the secret of the nodes, or set GAIOS_SECRET_FILE.',
  certificate: 'Add --tls-ca, and --tls-cert and --tls-key with an admin certificate.',
  option: 'To change something or to see values, first restart the nodes with the option secret.',
};

export const Command = ({ purpose, command, alsoAsks }: Remedy): VNode => {
  const need = NEEDS[useContext(ChangesNeed)];
  const port = location.port || (location.protocol === 'https:' ? 443 : 80);
  return (
    <p class="command">
      <span class="muted">{purpose}:</span>{' '}
      <code>
        {command} --admin {location.hostname}:{port}
      </code>{' '}
      <span class="muted small">
        {alsoAsks !== undefined && `Add --admin with the admin address of ${alsoAsks}. `}
        {need}
      </span>
    </p>
  );
};
