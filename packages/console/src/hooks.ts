/** What several parts of the page follow: the node's answers, their own width, and the colour scheme. */

import { useEffect, useLayoutEffect, useMemo, useState } from 'preact/hooks';

const POLL_MS = 1_000;

export interface Polled<T> {
  /** The last answer. It stays when a later request fails. */
  readonly data?: T | undefined;
  readonly atMs?: number | undefined;
  /** Why the last request failed. */
  readonly error?: Error | undefined;
}

/** Asks once a second, never twice at a time, and not while the tab is hidden. A change of `inputs` asks at once. */
export const usePoll = <T>(ask: (last: T | undefined) => Promise<T>, inputs: unknown[]): Polled<T> => {
  const [polled, setPolled] = useState<Polled<T>>({});
  useEffect(() => {
    let timer: number | undefined;
    let isOver = false;
    let last: Polled<T> = {};
    const poll = async (isFirst: boolean): Promise<void> => {
      if (isFirst || !document.hidden) {
        try {
          last = { data: await ask(last.data), atMs: Date.now() };
        } catch (error) {
          last = { ...last, error: error as Error };
        }
      }
      if (isOver) return;
      setPolled(last);
      timer = setTimeout(() => void poll(false), POLL_MS);
    };
    void poll(true);
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, inputs);
  return polled;
};

export const useWidth = (element: { readonly current: HTMLElement | null }): number => {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => setWidth(element.current?.clientWidth ?? 0));
    if (element.current !== null) observer.observe(element.current);
    return () => observer.disconnect();
  }, [element]);
  return width;
};

/** Returns the value of a variable of the style sheet. */
export type Theme = (name: string) => string;

/** For canvases, which know no CSS. It is another function after the colour scheme has changed. */
export const useTheme = (): Theme => {
  const [changes, setChanges] = useState(0);
  useEffect(() => {
    const query = matchMedia('(prefers-color-scheme: dark)');
    const changed = (): void => setChanges((count) => count + 1);
    query.addEventListener('change', changed);
    return () => query.removeEventListener('change', changed);
  }, []);
  return useMemo(() => {
    const style = getComputedStyle(document.documentElement);
    const known: Record<string, string> = {};
    return (name) => (known[name] ??= style.getPropertyValue(`--${name}`).trim());
  }, [changes]);
};
