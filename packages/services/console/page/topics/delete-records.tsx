import { useState } from 'preact/hooks';
import type { DeletionPreview, TopicDetails } from '../../src/api/topics.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { Field, type Values } from '../shared/fields.tsx';
import { counted, estimate } from '../shared/format.ts';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { WhenLoaded } from '../shared/states.tsx';
import { Table } from '../shared/table.tsx';

const LIMITS = { time: 'Before a time', offset: 'Before an offset', end: 'All records' };
const SHOWN_ROWS = 200;

type Row = DeletionPreview['rows'][number];

const deletedOf = ({ before, startOffset }: Row): number => before - startOffset;
const keptOf = ({ before, endOffset }: Row): number => endOffset - before;

/** The form submits the previewed offsets, so records that arrive meanwhile are not deleted. */
function Preview({ preview: { topicId, rows, unread } }: { readonly preview: DeletionPreview }) {
  const changed = rows.filter((row) => deletedOf(row) > 0).map(({ partition, before }) => ({ partition, before }));
  return (
    <>
      <input
        type="hidden"
        name="deletion"
        value={changed.length > 0 ? JSON.stringify({ topicId, rows: changed }) : ''}
      />
      <Table
        noun="deletions"
        rows={rows}
        limit={SHOWN_ROWS}
        keyOf={({ partition }) => partition}
        columns={[
          {
            title: 'Partition',
            kind: 'number',
            sort: ({ partition }) => partition,
            cell: ({ partition }) => partition,
          },
          { title: 'Start now', kind: 'number', sort: (row) => row.startOffset, cell: (row) => row.startOffset },
          { title: 'Start then', kind: 'number', sort: ({ before }) => before, cell: ({ before }) => before },
          { title: 'Deleted', kind: 'number', sort: deletedOf, cell: (row) => estimate(deletedOf(row)) },
          { title: 'Kept', kind: 'number', sort: keptOf, cell: (row) => estimate(keptOf(row)) },
        ]}
      />
      <strong>
        Deletes up to{' '}
        {counted(
          rows.reduce((sum, row) => sum + deletedOf(row), 0),
          'record',
        )}{' '}
        in {counted(changed.length, 'partition')}.
      </strong>
      {unread.map(({ partition, reason }) => (
        <small key={partition}>{`Partition ${partition} is left out: ${reason}.`}</small>
      ))}
    </>
  );
}

function Fields({ name }: { readonly name: string }) {
  const [choice, setChoice] = useState({ before: 'time', at: '', partition: '' });
  const { before, at } = choice;
  const set = (key: string) => (value: string) =>
    setChoice({ ...choice, at: key === 'before' ? '' : at, [key]: value });
  const isComplete = before === 'end' || at !== '';
  const query = { ...choice, at: before === 'time' ? new Date(at).getTime() : at };
  const loaded = useLoaded<DeletionPreview>(
    isComplete ? urlOf(['topics', name, 'deletion-preview'], query) : undefined,
    ONCE,
  );

  return (
    <>
      <div class="columns">
        <Field label="Delete" name="before" options={LIMITS} initial={before} onInput={set('before')} />
        {before !== 'end' && (
          <Field
            key={before}
            label={before === 'time' ? 'Local time' : 'Offset'}
            name="at"
            type={before === 'time' ? 'datetime-local' : 'number'}
            onInput={set('at')}
            isRequired
          />
        )}
        <Field label="Partition" name="partition" type="number" min={0} placeholder="All" onInput={set('partition')} />
      </div>
      {isComplete && (
        <WhenLoaded loaded={{ ...loaded, data: loaded.isStale ? undefined : loaded.data }}>
          {(preview) => <Preview preview={preview} />}
        </WhenLoaded>
      )}
      <Field label="Type the topic’s name" name="repeated" isRequired />
    </>
  );
}

export function DeleteRecords({
  topic: { name, isInternal, operations, cleanupPolicy },
}: {
  readonly topic: TopicDetails;
}) {
  const run = async ({ deletion, repeated }: Values): Promise<string> => {
    if (deletion === undefined)
      throw new Error('Nothing was deleted, because the preview was not ready. Check it, and confirm again.');
    if (deletion === '') throw new Error('Nothing was deleted, because the preview had no record to delete.');
    if (repeated !== name) throw new Error(`Type ${name} to delete these records.`);
    await request('DELETE', urlOf(['topics', name, 'records']), JSON.parse(deletion));
    return 'The records were deleted. The brokers free the disk space a few minutes later.';
  };

  return (
    <ActionButton
      label="Delete records"
      title={`Delete the oldest records of ${name}`}
      look="danger"
      isWide
      isAllowed={!isInternal && operations.includes('DELETE')}
      blockedReason={
        cleanupPolicy?.includes('delete') === false
          ? 'Kafka deletes records only if the topic’s cleanup.policy includes delete.'
          : undefined
      }
      run={run}
      effect="Each partition then starts at the offset in the preview. Groups that have not read the deleted records never will. It cannot be undone."
    >
      <Fields name={name} />
    </ActionButton>
  );
}
