import type { ComponentChildren } from 'preact';

export interface Column<Row> {
  readonly title: string;
  /**
   * `number` columns are right-aligned, and `code` columns are monospaced. The title of an `actions` column is only
   * visible to screen readers.
   */
  readonly kind?: 'number' | 'code' | 'actions';
  cell(row: Row): ComponentChildren;
}

export interface TableProps<Row> {
  /** The plural noun for the rows, such as "topics", for labels and messages. */
  readonly noun: string;
  readonly columns: readonly (Column<Row> | false)[];
  keyOf(row: Row): string | number;
}

export function Table<Row>({ noun, columns, keyOf, rows }: TableProps<Row> & { readonly rows: readonly Row[] }) {
  const shown = columns.filter((column) => column !== false);

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: The keyboard must be able to scroll a wide table.
    <section class="card table" aria-label={`Table of ${noun}`} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {shown.map(({ title, kind }) => (
              <th key={title} class={kind}>
                {kind === 'actions' ? <span class="visually-hidden">{title}</span> : title}
              </th>
            ))}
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
