import { useEffect, useState } from 'preact/hooks';
import { Field, valuesOf } from '../shared/fields.tsx';
import { time } from '../shared/format.ts';
import { currentRoute, linkTo, navigate, type Query } from '../shared/route.ts';

const STARTS = { newest: 'Newest', oldest: 'Oldest', offset: 'Offset', time: 'Time', live: 'Live' };
const HOUR_MS = 3_600_000;

/** Returns the URL query parameters that define the record search. */
export function searchQuery(): Query {
  const { from, at, partition, text, cel, uncommitted, cursor } = currentRoute().query;
  return { from, at, partition, text, cel, uncommitted, cursor };
}

/**
 * The record search form. It navigates to the new search, or calls `onRepeat` if the submitted search is already in the
 * URL.
 */
export function SearchForm({ onRepeat }: { onRepeat(): void }) {
  const { path, query } = currentRoute();
  const { from = 'newest', at, partition, text, cel, uncommitted } = query;
  const [start, setStart] = useState(from);
  useEffect(() => setStart(from), [from]);

  const submit = (form: HTMLFormElement): void => {
    const { from, offset, time, ...filters } = valuesOf(form);
    const at = from === 'time' ? time && new Date(time).getTime() : from === 'offset' ? offset : undefined;
    const link = linkTo(path, { from: from === 'newest' ? undefined : from, at, ...filters });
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
        <Field
          label="From local time"
          name="time"
          type="datetime-local"
          initial={time(timeMs).slice(0, 19).replace(' ', 'T')}
          isRequired
        />
      )}
      <Field label="Partition" name="partition" type="number" min={0} initial={partition} placeholder="All" />
      <Field label="Contains" name="text" initial={text} placeholder="Key, value or header" />
      <Field label="CEL filter" name="cel" initial={cel} placeholder="value.cents > 1000" />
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
      <button type="submit">Search</button>
    </form>
  );
}
