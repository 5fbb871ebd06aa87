/** Tables with search, sorting and pagination. The search term, the order and the page position are kept in the URL. */

import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Page } from '../../src/api/common.ts';
import { type Order, orderText, parseOrder } from '../../src/core/sorting.ts';
import { urlOf } from './api.ts';
import { count } from './format.ts';
import { useLoaded } from './loaded.ts';
import { currentRoute, linkWith, navigate, type Query } from './route.ts';
import { Empty, WhenLoaded } from './states.tsx';
import { type LocalSort, SortedTable, sortRows, type TableProps } from './table.tsx';

const LIMIT = 50;
const TYPING_MS = 150;

interface ListProps<Row, Sort = LocalSort<Row>> extends TableProps<Row, Sort> {
  /** The hint to show if the list is empty. */
  readonly advice: ComponentChildren;
  /** Additional controls to show next to the search box. */
  readonly children?: ComponentChildren;
}

function wanted(): { search: string; skip: number; sort: string | undefined } {
  const { search = '', skip, sort } = currentRoute().query;
  return { search, sort, skip: Math.max(0, Math.trunc(Number(skip)) || 0) };
}

/** A list that the server searches, sorts and paginates. `Sort` has the names of its orders. */
export function RemoteList<Row, Sort extends string>({
  path,
  query,
  ...props
}: ListProps<Row, Sort> & { readonly path: string; readonly query?: Query }) {
  const loaded = useLoaded<Page<Row>>(urlOf([path], { ...query, ...wanted(), limit: LIMIT }));
  return (
    <>
      <Toolbar noun={props.noun} total={loaded.data?.total}>
        {props.children}
      </Toolbar>
      {loaded.data?.warning && <p class="warning-text">{loaded.data.warning}</p>}
      <WhenLoaded loaded={loaded}>{(page) => <Rows {...props} page={page} />}</WhenLoaded>
    </>
  );
}

/** A list whose rows are all in the browser. The search matches the row keys. */
export function LocalList<Row>({ rows, ...props }: ListProps<Row> & { readonly rows: readonly Row[] }) {
  const { search, skip, sort } = wanted();
  const found = rows.filter((row) => String(props.keyOf(row)).toLowerCase().includes(search.toLowerCase()));
  return (
    <>
      <Toolbar noun={props.noun} total={found.length}>
        {props.children}
      </Toolbar>
      <Rows
        {...props}
        page={{ total: found.length, rows: sortRows(found, props.columns, parseOrder(sort)).slice(skip, skip + LIMIT) }}
      />
    </>
  );
}

function Rows<Row>({ page, advice, ...table }: ListProps<Row, unknown> & { readonly page: Page<Row> }) {
  const { search, skip, sort } = wanted();
  const onOrder = (order: Order) => location.replace(linkWith({ sort: orderText(order), skip: undefined }));
  if (page.rows.length > 0)
    return <SortedTable {...table} rows={page.rows} order={parseOrder(sort)} onOrder={onOrder} />;
  if (search === '' && skip === 0) return <Empty title={`There are no ${table.noun}.`}>{advice}</Empty>;
  return (
    <Empty title={`No ${table.noun} match.`}>
      <a href={linkWith({ search: undefined, skip: undefined })}>Show all {table.noun}</a>
    </Empty>
  );
}

function Toolbar({
  noun,
  total,
  children,
}: {
  readonly noun: string;
  readonly total: number | undefined;
  readonly children: ComponentChildren;
}) {
  const { search, skip } = wanted();
  const input = useRef<HTMLInputElement>(null);
  const timer = useRef<number>(undefined);
  useEffect(() => () => clearTimeout(timer.current), []);
  useEffect(() => {
    if (timer.current === undefined) input.current!.value = search;
  }, [search]);

  const onInput = (): void => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      timer.current = undefined;
      location.replace(linkWith({ search: input.current!.value, skip: undefined }));
    }, TYPING_MS);
  };
  const turn = (rows: number) => () => navigate(linkWith({ skip: Math.max(0, skip + rows) || undefined }));

  return (
    <div class="toolbar">
      <input
        ref={input}
        type="search"
        aria-label={`Search ${noun}`}
        placeholder={`Search ${noun}`}
        aria-keyshortcuts="/"
        onInput={onInput}
      />
      {children}
      {total !== undefined && total > 0 && (
        <div class="actions">
          <span class="quiet">
            {count(Math.min(total, skip + 1))}–{count(Math.min(total, skip + LIMIT))} of {count(total)}
          </span>
          {total > LIMIT && (
            <>
              <button type="button" disabled={skip === 0} onClick={turn(-LIMIT)}>
                Previous
              </button>
              <button type="button" disabled={skip + LIMIT >= total} onClick={turn(LIMIT)}>
                Next
              </button>
            </>
          )}
        </div>
      )}
    </div>
  );
}

/** A checkbox that toggles a query parameter in the URL. */
export const Switch = ({ name, label }: { readonly name: string; readonly label: string }) => (
  <label class="check">
    <input
      type="checkbox"
      checked={currentRoute().query[name] === 'true'}
      onChange={({ currentTarget }) => navigate(linkWith({ [name]: currentTarget.checked, skip: undefined }))}
    />
    {label}
  </label>
);
