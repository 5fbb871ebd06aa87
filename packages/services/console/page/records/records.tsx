import { useEffect } from 'preact/hooks';
import type { ShownRecord } from '../../src/api/records.ts';
import type { TopicDetails } from '../../src/api/topics.ts';
import { sourceOf } from '../../src/core/dead-letter.ts';
import { events, urlOf } from '../shared/api.ts';
import { count, counted, time } from '../shared/format.ts';
import { Badge } from '../shared/layout.tsx';
import { currentRoute, linkWith, navigate } from '../shared/route.ts';
import { Alert, Empty } from '../shared/states.tsx';
import { FieldPreview } from './field-text.tsx';
import { RecordPanel } from './record-panel.tsx';
import { Redrive } from './redrive.tsx';
import { LIVE_LENGTH, type Search, useSearch } from './search.ts';
import { SearchForm, searchQuery } from './search-form.tsx';

const DEAD_LETTER_NAME = /(^|[._-])(dlq|dlt|dead)/i;

const placeOf = ({ partition, offset }: ShownRecord): string => `${partition}-${offset}`;
const isDeadLetter = ({ headers }: ShownRecord): boolean =>
  sourceOf(headers.map(({ name, value }) => ({ key: name, value: value.text }))) !== undefined;

export function Records({ topic }: { readonly topic: TopicDetails }) {
  if (topic.operations.includes('READ')) return <ReadableRecords topic={topic} />;
  return (
    <Empty title="You may not read these records.">
      Ask the cluster administrators for the READ permission on this topic.
    </Empty>
  );
}

function ReadableRecords({ topic }: { readonly topic: TopicDetails }) {
  const { from, record, cursor } = currentRoute().query;
  const isLive = from === 'live';
  const search = useSearch(urlOf(['topics', topic.name, 'records'], searchQuery()), isLive);
  const { records, progress, failure, phase, restart } = search;
  useEffect(() => {
    if (from !== undefined) return;
    // If the newest records are shown, repeat the search after each change. A record that the user has just produced
    // then appears.
    events.addEventListener('change', restart);
    return () => events.removeEventListener('change', restart);
  }, [from]);

  return (
    <>
      <SearchForm onRepeat={restart} />
      {failure && <Alert failure={failure} retry={restart} />}
      <div class="toolbar">
        <Progress search={search} isLive={isLive} />
        <div class="actions">
          {(DEAD_LETTER_NAME.test(topic.name) || records.some(isDeadLetter)) && <Redrive topic={topic.name} />}
          {cursor && (
            <a class="button" href={linkWith({ cursor: undefined })}>
              First page
            </a>
          )}
          {progress?.cursor && (
            <a class="button" href={linkWith({ cursor: progress.cursor })}>
              Next page
            </a>
          )}
        </div>
      </div>
      <div class="records">
        {records.length > 0 ? (
          <RecordTable records={records} />
        ) : (
          !failure && <NoRecords phase={phase} isLive={isLive} />
        )}
        {record && <RecordPanel topic={topic} place={record} />}
      </div>
    </>
  );
}

function Progress({
  search: { phase, progress, records, stop, restart },
  isLive,
}: {
  readonly search: Search;
  readonly isLive: boolean;
}) {
  const { scanned = 0, total, withheld = 0, matched = 0, failed = 0, firstFailure } = progress ?? {};
  const isRunning = phase === 'running';
  const text = isLive
    ? `${count(matched)} matched of ${count(scanned)} new${matched > records.length ? `, of which at most ${LIVE_LENGTH} are shown` : ''}`
    : `${counted(records.length, 'record')} shown · ${count(scanned)} of ${count(total)} offsets searched`;

  return (
    <div class="progress">
      {phase !== 'ended' && (
        <button type="button" onClick={isRunning ? stop : restart}>
          {isRunning ? 'Stop' : 'Start again'}
        </button>
      )}
      {isRunning &&
        (isLive ? (
          progress && <Badge tone="good">Live</Badge>
        ) : (
          <progress aria-label="Search" value={scanned} max={total || 1} />
        ))}
      {phase === 'stopped' && <Badge>Stopped</Badge>}
      {progress && <span class="quiet">{text}</span>}
      {withheld > 0 && (
        <span class="warning-text">
          An open transaction hides {counted(withheld, 'newer offset')}. Choose “Uncommitted” to see more.
        </span>
      )}
      {failed > 0 && (
        <span class="warning-text">
          The filter failed for {counted(failed, 'record')}: {firstFailure}
        </span>
      )}
    </div>
  );
}

function NoRecords({ phase, isLive }: { readonly phase: Search['phase']; readonly isLive: boolean }) {
  if (phase === 'running')
    return isLive ? (
      <Empty title="Waiting for records…">New records appear here as they arrive.</Empty>
    ) : (
      <Empty title="Searching…" />
    );
  if (Object.values(searchQuery()).some(Boolean))
    return <Empty title="No record was found.">Change the start or the filters. The search is case-sensitive.</Empty>;
  return <Empty title="This topic has no records to show.">Produce one, or choose “Live” to wait for the first.</Empty>;
}

function RecordTable({ records }: { readonly records: readonly ShownRecord[] }) {
  return (
    <div class="card table">
      <table aria-label="Records">
        <thead>
          <tr>
            <th class="time">Time</th>
            <th class="number partition">Partition</th>
            <th class="number offset">Offset</th>
            <th class="key">Key</th>
            <th>Value</th>
          </tr>
        </thead>
        <tbody>
          {records.map((record) => {
            const place = placeOf(record);
            const link = linkWith({ record: place });

            return (
              // Clicking anywhere in the row opens the record. Keyboard users get the link in the offset cell.
              <tr
                key={place}
                aria-current={place === currentRoute().query['record']}
                onClick={({ target }) => (target as Element).closest('a') ?? navigate(link)}
              >
                <td class="time">{time(record.timestamp)}</td>
                <td class="number partition">{record.partition}</td>
                <td class="number">
                  <a href={link} aria-label={`Offset ${record.offset} of partition ${record.partition}`}>
                    {record.offset}
                  </a>
                </td>
                <td class="code">
                  <FieldPreview field={record.key} />
                </td>
                <td class="code">
                  <FieldPreview field={record.value} />
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}
