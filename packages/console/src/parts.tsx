/** Small parts that several cards use. */

import type { NodeRow } from 'gaios/console-data';
import type { VNode } from 'preact';

const NODE_COLOURS = 8;
const SHOWN_MAX = 400;

/** The variable of the style sheet that holds the colour of a node. */
export const colourOf = (nodes: readonly NodeRow[], nodeId: number): string => {
  const at = nodes.findIndex((node) => node.nodeId === nodeId);
  return at < 0 ? 'idle' : `node-${at % NODE_COLOURS}`;
};

export const Swatch = ({ colour }: { colour: string }): VNode => (
  <span class="swatch" style={{ background: `var(--${colour})` }} />
);

/** Opens the card of a group, and brings it into view. The browser has no event for an address that stays the same. */
export const openGroup = (groupIdx: number): void => {
  const hash = `#group-${groupIdx}`;
  if (location.hash === hash) dispatchEvent(new HashChangeEvent('hashchange'));
  else location.hash = hash;
};

export const GroupLink = ({ groupIdx }: { groupIdx: number }): VNode => (
  <a
    href={`#group-${groupIdx}`}
    onClick={({ currentTarget }) => currentTarget.hash === location.hash && openGroup(groupIdx)}
  >
    group {groupIdx}
  </a>
);

/** A text that may be as long as an error's message. Only its beginning shows until it is opened. */
export const Long = ({ text, tone = '' }: { text: string; tone?: string }): VNode =>
  text.length <= SHOWN_MAX ? (
    <p class={tone}>{text}</p>
  ) : (
    <details class={`long ${tone}`}>
      <summary>{text.slice(0, SHOWN_MAX)}</summary>
      {text.slice(SHOWN_MAX)}
    </details>
  );

/** Asks for a token or a secret, and empties its field at once. */
export const PasswordForm = (props: {
  label: string;
  action: string;
  use: (text: string) => void;
}): VNode => (
  <form
    onSubmit={(event) => {
      event.preventDefault();
      const text = event.currentTarget.querySelector('input')?.value ?? '';
      event.currentTarget.reset();
      if (text.trim() !== '') props.use(text);
    }}
  >
    <input type="password" autocomplete="off" required aria-label={props.label} placeholder={props.label} />
    <button>{props.action}</button>
  </form>
);
