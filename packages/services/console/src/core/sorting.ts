/** Sorts the rows of a list by one column. The server and the page share this order. */

export type SortKey = string | number | null | undefined;

export interface Order {
  readonly name: string;
  readonly isDescending: boolean;
}

/** In a URL, an order is the name of a column, with a minus sign before it for the descending order. */
export const parseOrder = (text: string | undefined): Order | undefined =>
  text ? { name: text.replace(/^-/, ''), isDescending: text.startsWith('-') } : undefined;

export const orderText = ({ name, isDescending }: Order): string => (isDescending ? `-${name}` : name);

/** Numbers come before strings. */
function compare(a: string | number, b: string | number): number {
  if (typeof a !== typeof b) return typeof a === 'number' ? -1 : 1;
  return a < b ? -1 : Number(a > b);
}

/** The sort is stable, and ignores case. An unknown value is neither small nor large, so it always comes last. */
export function sortedBy<Item>(items: readonly Item[], keyOf: (item: Item) => SortKey, isDescending = false): Item[] {
  const keyed = items.map((item) => {
    const key = keyOf(item);
    return { item, key: typeof key === 'string' ? key.toLowerCase() : Number.isNaN(key) ? null : key };
  });
  return keyed
    .sort(({ key: a }, { key: b }) =>
      a == null || b == null ? Number(a == null) - Number(b == null) : compare(a, b) * (isDescending ? -1 : 1),
    )
    .map(({ item }) => item);
}
