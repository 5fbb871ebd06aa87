import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { type Order, type SortKey, sortedBy } from '../../src/core/sorting.ts';
import { SortHeader, type Sorting } from './sort-header.tsx';

/** What a column is sorted by if all rows are in the browser. */
export type LocalSort<Row> = (row: Row) => SortKey;

/**
 * `number` columns are right-aligned, and `code` columns are monospaced. The title of an `actions` column is only
 * visible to screen readers. Every other column must say how it is sorted.
 */
export type Column<Row, Sort = LocalSort<Row>> = {
  readonly title: string;
  cell(row: Row): ComponentChildren;
} & ({ readonly kind?: 'number' | 'code'; readonly sort: Sort } | { readonly kind: 'actions'; readonly sort?: never });

export interface TableProps<Row, Sort = LocalSort<Row>> {
  /** The plural noun for the rows, such as "topics", for labels and messages. */
  readonly noun: string;
  readonly columns: readonly (Column<Row, Sort> | false)[];
  keyOf(row: Row): string | number;
}

interface WithRows<Row> {
  readonly rows: readonly Row[];
}

const nameOf = ({ title, sort }: { readonly title: string; readonly sort?: unknown }): string =>
  typeof sort === 'string' ? sort : title.toLowerCase();

export function sortRows<Row>(rows: readonly Row[], columns: TableProps<Row>['columns'], order: Order | undefined) {
  const sort = columns.filter((column) => column !== false).find((column) => nameOf(column) === order?.name)?.sort;
  return sort === undefined ? rows : sortedBy(rows, sort, order!.isDescending);
}

/** A table that sorts its own rows, and shows the first `limit` of them. */
export function Table<Row>({ rows, limit, ...props }: TableProps<Row> & WithRows<Row> & { readonly limit?: number }) {
  const [order, setOrder] = useState<Order>();
  return (
    <SortedTable
      {...props}
      rows={sortRows(rows, props.columns, order).slice(0, limit)}
      order={order}
      onOrder={setOrder}
    />
  );
}

/** A table whose rows already have the given order. */
export function SortedTable<Row>({
  noun,
  columns,
  keyOf,
  rows,
  ...sorting
}: TableProps<Row, unknown> & WithRows<Row> & Sorting) {
  const shown = columns.filter((column) => column !== false);

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: The keyboard must be able to scroll a wide table.
    <section class="card table" aria-label={`Table of ${noun}`} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {shown.map((column) =>
              column.kind === 'actions' ? (
                <th key={column.title} class="actions">
                  <span class="visually-hidden">{column.title}</span>
                </th>
              ) : (
                <SortHeader
                  key={column.title}
                  title={column.title}
                  name={nameOf(column)}
                  kind={column.kind}
                  {...sorting}
                />
              ),
            )}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={keyOf(row)}>
              {shown.map(({ title, kind, cell }) => (
                <td key={title} class={kind}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
