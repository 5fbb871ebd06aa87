import { useEffect, useState } from 'preact/hooks';
import type { ShownRecord } from '../../src/api/records.ts';
import type { TopicDetails } from '../../src/api/topics.ts';
import { namesOrigin } from '../../src/core/dead-letter.ts';
import { events, type RequestError, urlOf } from '../shared/api.ts';
import { count, counted } from '../shared/format.ts';
import { Badge } from '../shared/layout.tsx';
import { currentRoute, linkWith } from '../shared/route.ts';
import { useIsWritable } from '../shared/session.ts';
import { Alert, Empty } from '../shared/states.tsx';
import { Export } from './export.tsx';
import { RecordPanel } from './record-panel.tsx';
import { RecordTable } from './record-table.tsx';
import { Redrive } from './redrive.tsx';
import { LIVE_LENGTH, type Search, useSearch } from './search.ts';
import { columnsOf, SearchForm, searchQuery } from './search-form.tsx';

const DEAD_LETTER_NAME = /(^|[._-])(dlq|dlt|dead)/i;

const isDeadLetter = ({ headers }: ShownRecord): boolean => headers.some(({ name }) => namesOrigin(name));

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
  const [exportFailure, setExportFailure] = useState<RequestError>();
  const [places, setPlaces] = useState<ReadonlySet<string>>(new Set());
  const toggle = (...some: string[]) => setPlaces(places.symmetricDifference(new Set(some)));
  const canRedrive =
    useIsWritable() && (DEAD_LETTER_NAME.test(topic.name) || places.size > 0 || records.some(isDeadLetter));
  useEffect(() => {
    const clear = () => setPlaces(new Set());
    events.addEventListener('change', clear);
    return () => events.removeEventListener('change', clear);
  }, []);
  useEffect(() => {
    if (from !== undefined) return;
    // If the newest records are shown, repeat the search after each change. A record that the user has just produced
    // then appears.
    events.addEventListener('change', restart);
    return () => events.removeEventListener('change', restart);
  }, [from]);

  return (
    <>
      <SearchForm hasMasks={topic.maskedFields.length > 0} onRepeat={restart} />
      {exportFailure && <Alert failure={exportFailure} />}
      {failure && <Alert failure={failure} retry={restart} />}
      <DeletedStart topic={topic} />
      <div class="toolbar">
        <Progress search={search} isLive={isLive} />
        <div class="actions">
          {canRedrive && (
            <Redrive topic={topic.name} topicId={topic.topicId} records={places.size > 0 ? [...places] : undefined} />
          )}
          {!isLive && <Export topic={topic.name} onFailure={setExportFailure} />}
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
          <RecordTable
            records={records}
            columns={columnsOf()}
            selection={canRedrive ? { places, toggle } : undefined}
          />
        ) : (
          !failure && <NoRecords phase={phase} isLive={isLive} />
        )}
        {record && <RecordPanel topic={topic} place={record} />}
      </div>
    </>
  );
}

/** Without this note, the oldest record would be taken for the one at the requested offset. */
function DeletedStart({ topic: { partitions } }: { readonly topic: TopicDetails }) {
  const { from, at, partition } = currentRoute().query;
  const chosen = partitions.filter((one) => !partition || one.partition === Number(partition));
  const first = from === 'offset' && at && chosen.find(({ startOffset = 0 }) => startOffset > Number(at));
  return first ? (
    <p class="warning-text">
      Offset {at} has been deleted. Partition {first.partition} now starts at offset {first.startOffset}.
    </p>
  ) : null;
}

function Progress({
  search: { phase, progress, records, stop, restart },
  isLive,
}: {
  readonly search: Search;
  readonly isLive: boolean;
}) {
  const { scanned = 0, total, withheld = 0, matched = 0, failed = 0, firstFailure } = progress ?? {};
  const { deleted = 0, undecoded = 0, firstUndecoded, unread = [] } = progress ?? {};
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
          An open transaction hides {counted(withheld, 'newer offset')}. Choose “Uncommitted” in the options to see
          more.
        </span>
      )}
      {deleted > 0 && (
        <span class="warning-text">Skipped {counted(deleted, 'offset')} that Kafka has deleted meanwhile.</span>
      )}
      {unread.length > 0 && (
        <span class="warning-text">
          Not searched: partition {unread.map(({ partition }) => partition).join(', ')} ({unread[0]!.reason}).
        </span>
      )}
      {undecoded > 0 && (
        <span class="warning-text">
          The filter saw {counted(undecoded, 'value')} without decoding: {firstUndecoded}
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
