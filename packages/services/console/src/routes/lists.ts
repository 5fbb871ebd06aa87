/** The query of a list, and the paging of lists whose rows are costly to load. */
import { integer, orDigits } from '@skarab/http/api';
import * as v from 'valibot';
import type { Page } from '../api/common.ts';
import type { Orders } from '../core/list-orders.ts';
import { inOrder, matching, type PageQuery } from '../core/paging.ts';
import { parseOrder, type SortKey } from '../core/sorting.ts';

export const LIMIT = v.optional(orDigits(integer(1, 200)), 50);

export const listQuery = (orders: object) => ({
  search: v.optional(v.string(), ''),
  skip: v.optional(orDigits(integer(0)), 0),
  limit: LIMIT,
  sort: v.optional(v.picklist(Object.keys(orders).flatMap((name) => [name, `-${name}`]))),
});

interface LazyList<Row> {
  readonly names: readonly string[];
  readonly orders: Orders<Row> & { name(row: Row): SortKey };
  load(names: readonly string[]): Promise<readonly Row[]>;
  /** Loads many rows, in which only the name and this column must be right. Default: `load`. */
  loadColumn?(names: readonly string[], column: string): Promise<readonly Row[]>;
}

/** Loads only the rows of the page, unless the list is sorted by another column than the name. */
export async function loadPage<Row>(list: LazyList<Row>, { search, skip, limit, sort }: PageQuery): Promise<Page<Row>> {
  const { orders, load, loadColumn = load } = list;
  const order = parseOrder(sort);
  let names = matching(list.names, (name) => name, search);
  if (order !== undefined && order.name !== 'name') {
    const rows = inOrder(inOrder(await loadColumn(names, order.name), orders, 'name'), orders, sort);
    // A row that could not be loaded comes last.
    names = [...new Set([...rows.map((row) => orders.name(row) as string), ...names])];
  } else if (order?.isDescending) names.reverse();
  // The values may have changed since they were ranked.
  return { total: names.length, rows: inOrder(await load(names.slice(skip, skip + limit)), orders, sort) };
}
