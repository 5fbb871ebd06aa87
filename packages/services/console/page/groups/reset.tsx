import { useState } from 'preact/hooks';
import type { GroupDetails, ResetPreview, ResetQuery, ResetRow } from '../../src/api/groups.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { Field, type Values } from '../shared/fields.tsx';
import { count, counted, plain } from '../shared/format.ts';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { Empty, WhenLoaded } from '../shared/states.tsx';
import { Table } from '../shared/table.tsx';

const TARGETS = {
  earliest: 'The oldest record',
  latest: 'The end',
  time: 'A time',
  offset: 'An offset',
  shift: 'A distance from here',
};
const VALUE_LABELS: Values = { time: 'Local time', offset: 'Offset', shift: 'Distance (negative goes back)' };
const SHOWN_ROWS = 200;

function effectOf({ from, clampedFrom: now = from, to }: ResetRow): string {
  if (from === to) return 'No change';
  if (now === undefined || now === to) return 'Starts here';
  return to < now ? `Reads ${count(now - to)} again` : `Skips ${count(to - now)}`;
}

/**
 * The fields and the preview of an offset reset. The form submits the previewed rows, so the group gets exactly the
 * offsets that the user has seen.
 */
function ResetFields({ group }: { readonly group: GroupDetails }) {
  const [choice, setChoice] = useState<Record<keyof ResetQuery, string>>({
    to: 'earliest',
    at: '',
    topic: '',
    partition: '',
  });
  const { to, at, topic } = choice;

  const set = (name: string) => (value: string) => setChoice({ ...choice, at: name === 'to' ? '' : at, [name]: value });
  const label = VALUE_LABELS[to];
  const isComplete = label === undefined || at !== '';
  const query = { ...choice, at: to === 'time' ? new Date(at).getTime() : at };
  const preview = useLoaded<ResetPreview>(
    isComplete ? urlOf(['groups', group.groupId, 'reset-preview'], query) : undefined,
    ONCE,
  );
  const data = preview.isStale ? undefined : preview.data;

  return (
    <>
      <div class="columns">
        <Field label="Move to" name="to" options={TARGETS} initial={to} onInput={set('to')} />
        {label && (
          <Field
            key={to}
            label={label}
            name="at"
            type={to === 'time' ? 'datetime-local' : 'number'}
            onInput={set('at')}
            isRequired
          />
        )}
      </div>
      <div class="columns">
        <Field
          label="Topic"
          name="topic"
          initial={topic}
          onInput={set('topic')}
          options={Object.fromEntries([['', 'All topics of the group'], ...group.topics.map((name) => [name, name])])}
        />
        <Field label="Partition" name="partition" type="number" min={0} placeholder="All" onInput={set('partition')} />
      </div>
      {isComplete && <WhenLoaded loaded={{ ...preview, data }}>{({ rows }) => <Preview rows={rows} />}</WhenLoaded>}
      {isComplete && !!data?.offline.length && (
        <p class="warning-text">Not reset, because they have no leader: {data.offline.join(', ')}.</p>
      )}
    </>
  );
}

function Preview({ rows }: { readonly rows: readonly ResetRow[] }) {
  if (rows.length === 0) return <Empty title="No partition matches.">Choose another topic or partition.</Empty>;

  return (
    <>
      <input type="hidden" name="rows" value={JSON.stringify(rows)} />
      <Table
        noun="new offsets"
        rows={rows}
        limit={SHOWN_ROWS}
        keyOf={({ topic, partition }) => `${topic}-${partition}`}
        columns={[
          { title: 'Topic', sort: (row) => row.topic, cell: ({ topic }) => topic },
          { title: 'Partition', sort: (row) => row.partition, kind: 'number', cell: ({ partition }) => partition },
          { title: 'Now', sort: (row) => row.from, kind: 'number', cell: ({ from }) => plain(from) },
          { title: 'Then', sort: (row) => row.to, kind: 'number', cell: ({ to }) => to },
          { title: 'Effect', sort: ({ from, clampedFrom = from, to }) => to - Number(clampedFrom), cell: effectOf },
        ]}
      />
      {rows.length > SHOWN_ROWS && (
        <small>The reset also moves {counted(rows.length - SHOWN_ROWS, 'further partition')}.</small>
      )}
    </>
  );
}

export function Reset({
  group,
  blockedReason,
}: {
  readonly group: GroupDetails;
  readonly blockedReason: string | undefined;
}) {
  const run = async (values: Values): Promise<string> => {
    if (values['rows'] === undefined) throw new Error('Wait until the preview shows the new offsets.');
    const rows: ResetRow[] = JSON.parse(values['rows']);
    await request('PUT', urlOf(['groups', group.groupId, 'offsets']), { rows });
    return `Reset the offsets of ${counted(rows.length, 'partition')}.`;
  };

  return (
    <ActionButton
      label="Reset offsets"
      title={`Reset the offsets of ${group.groupId}`}
      isWide
      isAllowed={group.operations.includes('READ')}
      blockedReason={blockedReason}
      run={run}
      effect="The group continues from the offsets in the preview. It reads records again, or never reads those that it skips."
    >
      <ResetFields group={group} />
    </ActionButton>
  );
}
