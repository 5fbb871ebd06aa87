import { useState } from 'preact/hooks';
import type { ShownRecord } from '../../src/api/records.ts';
import { type Order, type SortKey, sortedBy } from '../../src/core/sorting.ts';
import { time } from '../shared/format.ts';
import { Marked } from '../shared/json.tsx';
import { currentRoute, linkWith, navigate } from '../shared/route.ts';
import { SortHeader } from '../shared/sort-header.tsx';
import { FieldPreview, searchedText } from './field-text.tsx';
import { TransactionBadge } from './transaction-badge.tsx';

const placeOf = ({ partition, offset }: ShownRecord): string => `${partition}-${offset}`;

export interface Selection {
  readonly places: ReadonlySet<string>;
  toggle(...places: string[]): void;
}

interface Props {
  readonly records: readonly ShownRecord[];
  /** The paths of the records' `cells`. */
  readonly columns: readonly string[];
  readonly selection: Selection | undefined;
}

type Header = readonly [title: string, kind: string, keyOf: (record: ShownRecord) => SortKey];

const numberOrText = (text: string | null | undefined): SortKey =>
  /^-?\d+(\.\d+)?$/.test(text ?? '') ? Number(text) : text;

const headersOf = (columns: readonly string[]): Header[] => [
  ['Time', 'time', ({ timestamp }) => timestamp],
  ['Partition', 'number partition', ({ partition }) => partition],
  ['Offset', 'number offset', ({ offset }) => offset],
  ['Key', 'key', ({ key }) => numberOrText(key.text)],
  ...columns.map((path, index): Header => [path, 'cell', ({ cells }) => numberOrText(cells?.[index])]),
  ['Value', 'value', ({ value }) => numberOrText(value.text)],
];

/** One page of a search. Its headers sort that page. */
export function RecordTable({ records, columns, selection }: Props) {
  const [order, setOrder] = useState<Order>();
  const headers = headersOf(columns);
  const keyOf = headers.find(([title]) => title === order?.name)?.[2];
  const unselected = records.map(placeOf).filter((place) => !selection?.places.has(place));

  return (
    <div class="card table">
      <table aria-label="Records" style={{ '--cells': columns.length }}>
        <thead>
          <tr>
            {selection && (
              <th class="select">
                <span class="visually-hidden">Selected</span>
                <input
                  type="checkbox"
                  aria-label="Select all records of this page"
                  checked={unselected.length === 0}
                  onChange={() => selection.toggle(...(unselected.length === 0 ? records.map(placeOf) : unselected))}
                />
              </th>
            )}
            {headers.map(([title, kind]) => (
              <SortHeader key={title} title={title} name={title} kind={kind} order={order} onOrder={setOrder} />
            ))}
          </tr>
        </thead>
        <tbody>
          {(keyOf ? sortedBy(records, keyOf, order!.isDescending) : records).map((record) => (
            <Row key={placeOf(record)} record={record} columns={columns} selection={selection} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Row({ record, columns, selection }: Omit<Props, 'records'> & { readonly record: ShownRecord }) {
  const place = placeOf(record);
  const link = linkWith({ record: place });
  const name = `Offset ${record.offset} of partition ${record.partition}`;

  return (
    // Clicking anywhere in the row opens the record. Keyboard users get the link in the offset cell.
    <tr
      aria-current={place === currentRoute().query['record']}
      onClick={({ target }) => (target as Element).closest('a, .select') ?? navigate(link)}
    >
      {selection && (
        <td class="select">
          <input
            type="checkbox"
            aria-label={`Select ${name.toLowerCase()}`}
            checked={selection.places.has(place)}
            onChange={() => selection.toggle(place)}
          />
        </td>
      )}
      <td class="time">{time(record.timestamp)}</td>
      <td class="number partition">{record.partition}</td>
      <td class="number offset">
        <a href={link} aria-label={name}>
          {record.offset}
        </a>
      </td>
      <td class="code key">
        <FieldPreview field={record.key} />
      </td>
      {columns.map((path, index) => {
        const cell = record.cells?.[index];
        return (
          <td key={path} class="code cell" data-name={path}>
            {cell == null ? <span class="absent">missing</span> : <Marked text={cell} marked={searchedText()} />}
          </td>
        );
      })}
      <td class="code value">
        <TransactionBadge record={record} />
        <FieldPreview field={record.value} />
      </td>
    </tr>
  );
}
