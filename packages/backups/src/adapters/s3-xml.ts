/** Reads the few elements of S3's answers that are needed. */

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** The elements that are read here contain only text. */
export const textsOf = (xml: string, element: string): string[] =>
  [...xml.matchAll(new RegExp(`<${element}>([^<]*)</${element}>`, 'g'))].map(([, text = '']) =>
    text.replaceAll(/&(amp|lt|gt|quot|apos|#\d{1,5}|#x[\da-fA-F]{1,4});/g, (_, name: string) =>
      name.startsWith('#') ? String.fromCodePoint(Number(`0${name.slice(1)}`)) : ENTITIES[name]!,
    ),
  );

/** Whether the text has this element up to its end. An answer of status 200 may break off anywhere. */
export const hasWhole = (xml: string, element: string): boolean =>
  new RegExp(`</${element}>|<${element}(\\s[^>]*)?/>`).test(xml);

/** One page of the answer to ListObjectsV2. */
export interface Page {
  readonly keys: readonly string[];
  /** The common prefixes, and the prefix that was asked for. */
  readonly prefixes: readonly string[];
  /** The token for the next page. Undefined on the last page. */
  readonly token: string | undefined;
}

/** Undefined if the page is cut off, or says that more follows without saying where. */
export const parsePage = (xml: string): Page | undefined => {
  const [token] = textsOf(xml, 'NextContinuationToken');
  const hasMore = textsOf(xml, 'IsTruncated')[0] === 'true';
  if (!hasWhole(xml, 'ListBucketResult') || (hasMore && !token)) return undefined;
  return { keys: textsOf(xml, 'Key'), prefixes: textsOf(xml, 'Prefix'), token: hasMore ? token : undefined };
};
