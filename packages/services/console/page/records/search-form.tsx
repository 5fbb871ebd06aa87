import { useEffect, useState } from 'preact/hooks';
import type { Decoder } from '../../src/api/records.ts';
import { urlOf } from '../shared/api.ts';
import { Field, valuesOf } from '../shared/fields.tsx';
import { time } from '../shared/format.ts';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { currentRoute, linkTo, navigate, type Query } from '../shared/route.ts';

const STARTS = { newest: 'Newest', oldest: 'Oldest', offset: 'Offset', time: 'Time', live: 'Live' };
const HOUR_MS = 3_600_000;
const DECODERS: Readonly<Record<Decoder | '', string>> = {
  '': 'Automatic',
  text: 'Text',
  bytes: 'Bytes',
  protobuf: 'Protobuf, without a schema',
  msgpack: 'MessagePack',
  int32: '32-bit integer',
  int64: '64-bit integer',
  float: 'Float',
  double: 'Double',
  uuid: 'UUID',
};
/** Matches a string, in order to skip it, or a field that a CEL expression reads and does not call. */
const FIELD_IN_CEL = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|(?<![\w.])((?:key|value|headers)(?:\.\w+\b(?!\s*\())+)/g;
const MAX_TESTED_COLUMNS = 3;

const localTime = (ms: number): string => time(ms).slice(0, 19).replace(' ', 'T');

/** Returns the paths of the chosen columns. By default, these are the fields that the CEL filter tests. */
export function columnsOf(): string[] {
  const { columns, cel = '' } = currentRoute().query;
  if (columns)
    return [
      ...new Set(
        columns
          .split(/\s*,\s*/)
          .map((path) => path.trim())
          .filter(Boolean),
      ),
    ];
  const tested = Array.from(cel.matchAll(FIELD_IN_CEL)).flatMap(([, path]) => path ?? []);
  return [...new Set(tested)].slice(0, MAX_TESTED_COLUMNS);
}

/** Returns the URL query parameters that define the record search. */
export function searchQuery(): Query {
  const { from, at, until, partition, text, cel, uncommitted, keyFormat, valueFormat, cursor } = currentRoute().query;
  return {
    from,
    at,
    until,
    partition,
    text,
    cel,
    uncommitted,
    keyFormat,
    valueFormat,
    columns: columnsOf().join(),
    cursor,
  };
}

/**
 * The record search form. It navigates to the new search, or calls `onRepeat` if the submitted search is already in the
 * URL.
 */
export function SearchForm({ hasMasks, onRepeat }: { readonly hasMasks: boolean; onRepeat(): void }) {
  const { path, query } = currentRoute();
  const { from = 'newest', at, partition, text, cel } = query;
  const [start, setStart] = useState(from);
  useEffect(() => setStart(from), [from]);

  const submit = (form: HTMLFormElement): void => {
    const { from, offset, time, end, ...filters } = valuesOf(form);
    const at = from === 'time' ? time && new Date(time).getTime() : from === 'offset' ? offset : undefined;
    // The field has whole seconds, and the last one is included.
    const until = end && from !== 'live' ? new Date(end).getTime() + 999 : undefined;
    const link = linkTo(path, { from: from === 'newest' ? undefined : from, at, until, ...filters });
    if (link === location.hash) onRepeat();
    else navigate(link);
  };

  const onSubmit = (event: Event): void => {
    event.preventDefault();
    submit(event.currentTarget as HTMLFormElement);
  };

  const choose = (value: string, form: HTMLFormElement): void => {
    setStart(value);
    if (value !== 'offset' && value !== 'time') submit(form);
  };
  const [hourAgoMs] = useState(Date.now() - HOUR_MS);
  const timeMs = from === 'time' ? Number(at) || 0 : hourAgoMs;

  return (
    <form class="search" onSubmit={onSubmit}>
      <fieldset class="choices">
        <legend>Start</legend>
        <div>
          {Object.entries(STARTS).map(([value, label]) => (
            <label key={value}>
              <input
                type="radio"
                name="from"
                value={value}
                checked={value === start}
                onChange={({ currentTarget }) => choose(value, currentTarget.form!)}
              />
              {label}
            </label>
          ))}
        </div>
      </fieldset>
      {start === 'offset' && (
        <Field
          label="From offset"
          name="offset"
          type="number"
          min={0}
          initial={from === 'offset' ? at : ''}
          isRequired
        />
      )}
      {start === 'time' && (
        <Field label="From local time" name="time" type="datetime-local" initial={localTime(timeMs)} isRequired />
      )}
      <Field label="Partition" name="partition" type="number" min={0} initial={partition} placeholder="All" />
      <Field label="Contains" name="text" initial={text} placeholder="Key, value or header" />
      <Field label="CEL filter" name="cel" initial={cel} placeholder="value.cents > 1000" />
      <button type="submit">Search</button>
      <Options hasMasks={hasMasks} isLive={start === 'live'} />
    </form>
  );
}

function Options({ hasMasks, isLive }: { readonly hasMasks: boolean; readonly isLive: boolean }) {
  const { until, columns, keyFormat = '', valueFormat = '', uncommitted } = currentRoute().query;
  const { data } = useLoaded<{ messages: string[] }>(urlOf([...currentRoute().path.slice(0, 2), 'decoders']), ONCE);
  const choices = [keyFormat, valueFormat, ...(data?.messages ?? []).map((name) => `protobuf:${name}`)];
  const messages = choices.filter((choice) => choice.includes(':')).sort();
  const decoders = { ...DECODERS, ...Object.fromEntries(messages.map((choice) => [choice, choice.split(':')[1]!])) };
  // An option that is in effect must be visible.
  const isInUse = Boolean(until || columns || keyFormat || valueFormat || uncommitted);
  const [isOpen, setOpen] = useState(isInUse);
  useEffect(() => void (isInUse && setOpen(true)), [isInUse]);

  return (
    <details class="search-options" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>More options</summary>
      <div>
        {!isLive && (
          <Field
            label="Until local time"
            name="end"
            type="datetime-local"
            initial={until && localTime(Number(until) || 0)}
          />
        )}
        {!hasMasks && (
          <>
            <Field label="Key decoder" name="keyFormat" options={decoders} initial={keyFormat} />
            <Field label="Value decoder" name="valueFormat" options={decoders} initial={valueFormat} />
          </>
        )}
        <Field label="Columns" name="columns" initial={columns} placeholder="value.customer.name, headers.source" />
        <label class="check" title="Also show the records of open and aborted transactions">
          <input
            key={uncommitted}
            type="checkbox"
            name="uncommitted"
            value="true"
            defaultChecked={uncommitted === 'true'}
          />
          Uncommitted
        </label>
      </div>
    </details>
  );
}
