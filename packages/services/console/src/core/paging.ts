import type { Page } from '../api/common.ts';
import type { Orders } from './list-orders.ts';
import { parseOrder, sortedBy } from './sorting.ts';

export interface PageQuery {
  readonly search: string;
  readonly skip: number;
  readonly limit: number;
  readonly sort?: string | undefined;
}

/** Returns the items whose names contain the search term, sorted by name. Both ignore case. */
export function matching<Item>(items: readonly Item[], nameOf: (item: Item) => string, search: string): Item[] {
  return sortedBy(
    items.filter((item) => nameOf(item).toLowerCase().includes(search.toLowerCase())),
    nameOf,
  );
}

export function inOrder<Row>(rows: readonly Row[], orders: Orders<Row>, sort: string | undefined): readonly Row[] {
  const order = parseOrder(sort);
  return order === undefined ? rows : sortedBy(rows, orders[order.name]!, order.isDescending);
}

/** Returns one page of the rows that match the search. Rows that are equal in the chosen column go by name. */
export function paginate<Row>(
  all: readonly Row[],
  nameOf: (row: Row) => string,
  query: PageQuery,
  orders: Orders<Row>,
): Page<Row> {
  const found = inOrder(matching(all, nameOf, query.search), orders, query.sort);
  return { total: found.length, rows: found.slice(query.skip, query.skip + query.limit) };
}

/** Returns the sum, or undefined if any of the values is undefined. */
export function sumOf(parts: readonly (number | undefined)[]): number | undefined {
  return parts.includes(undefined) ? undefined : parts.reduce<number>((sum, part) => sum + part!, 0);
}
