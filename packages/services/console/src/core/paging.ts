import type { Page } from '../api/common.ts';

export interface PageQuery {
  readonly search: string;
  readonly skip: number;
  readonly limit: number;
}

/**
 * Returns one page of the items whose names contain the search term, sorted by name. Searching and sorting ignore case.
 */
export function paginate<Item>(items: Iterable<Item>, nameOf: (item: Item) => string, query: PageQuery): Page<Item> {
  const search = query.search.toLowerCase();
  const found = Array.from(items, (item) => ({ item, name: nameOf(item).toLowerCase() }))
    .filter(({ name }) => name.includes(search))
    .sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)));
  return { total: found.length, rows: found.slice(query.skip, query.skip + query.limit).map(({ item }) => item) };
}

/** Returns the sum, or undefined if any of the values is undefined. */
export function sumOf(parts: readonly (number | undefined)[]): number | undefined {
  return parts.includes(undefined) ? undefined : parts.reduce<number>((sum, part) => sum + part!, 0);
}
