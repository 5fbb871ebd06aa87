import { useEffect, useState } from 'preact/hooks';
import type { LetterGroup, RedriveProgress, RedriveRequest } from '../../src/api/redrive.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { changeUrlOf, RequestError, streamEvents, toRequestError, urlOf } from '../shared/api.ts';
import { Field, type Values } from '../shared/fields.tsx';
import { count, counted } from '../shared/format.ts';
import { Alert } from '../shared/states.tsx';
import { Table } from '../shared/table.tsx';

interface Props {
  readonly topic: string;
  /** The records that the user has selected in the list, as `PARTITION-OFFSET`; undefined for all. */
  readonly records: readonly string[] | undefined;
}

const TYPING_MS = 300;

const nameOf = ({ topic, reason }: LetterGroup): string => JSON.stringify([topic, reason]);
const reasonText = ({ reason }: LetterGroup): string =>
  reason === null ? 'Other reasons' : reason || 'No reason given';

/** The dialog that redrives a dead letter queue (DLQ): it sends the records back to their source topics. */
export function Redrive({ topic, topicId, records }: Props & { readonly topicId: string }) {
  const [progress, setProgress] = useState<RedriveProgress>();
  // After a run that has left records behind, the dialog stays open with a new preview.
  const [round, setRound] = useState(0);

  const run = async (values: Values, signal: AbortSignal): Promise<string> => {
    if (values['request'] === undefined) throw new Error('The preview shows no record to send.');
    let last: RedriveProgress | undefined;
    const sentText = (): string => `Sent ${counted(last?.sent ?? 0, 'record')} back.`;
    signal.addEventListener('abort', () => setProgress(undefined));
    try {
      const url = changeUrlOf({ name: topic, topicId }, 'redrive');
      for await (last of streamEvents<RedriveProgress>('POST', url, JSON.parse(values['request']), signal))
        setProgress(last);
    } catch (error) {
      if (signal.aborted) return `Stopped after at least ${counted(last?.sent ?? 0, 'record')}.`;
      const { message, advice } = toRequestError(error);
      setRound(round + 1);
      throw new RequestError({ message, advice: `${advice ?? ''} ${sentText()}` });
    }
    const { targets = [] }: RedriveRequest = JSON.parse(values['request']);
    const gone = targets.reduce((sum, target) => sum + target.count, -last!.sent);
    if (last!.rejectedCount <= Number(values['rejected']))
      return gone > 0 ? `${sentText()} Deleted, sent or unreadable since the preview: ${count(gone)}.` : sentText();
    setRound(round + 1);
    const message = `${sentText()} ${counted(last!.rejectedCount, 'record')} could not be sent.`;
    throw new RequestError({ message, advice: 'They are listed above. Remove the cause, and send back again.' });
  };

  return (
    <ActionButton
      label={records ? `Send ${count(records.length)} back` : 'Send back'}
      confirm="Send back"
      title={`Send ${records ? 'the selected' : 'the'} dead letters of ${topic} back`}
      isWide
      run={run}
      effect="Each record in the preview is copied to its topic and partition in a transaction, and is never sent back again. The dead letters stay here. Closing this dialog stops the work."
    >
      {!records && (
        <small>The search’s filters do not apply here. To send only some records, select them in the list.</small>
      )}
      <Choices topic={topic} records={records} round={round} />
      {progress?.type === 'progress' && (
        <div class="progress">
          <progress aria-label="Sending" value={progress.scanned} max={progress.total || 1} />{' '}
          {counted(progress.sent, 'record')} sent
        </div>
      )}
      {progress && <Rejected progress={progress} verb="were not sent" />}
    </ActionButton>
  );
}

/** Scans the DLQ, and shows what would be sent. The form submits exactly what this preview shows. */
function Choices({ topic, records, round }: Props & { readonly round: number }) {
  const [to, setTo] = useState('');
  const [excluded, setExcluded] = useState<ReadonlySet<string>>(new Set());
  const [state, setState] = useState<{ key?: string; preview?: RedriveProgress; failure?: RequestError }>({});
  const url = urlOf(['topics', topic, 'redrive'], { to, records: records?.join() });
  const key = `${round} ${url}`;

  useEffect(() => {
    const closed = new AbortController();
    const load = async (): Promise<void> => {
      for await (const preview of streamEvents<RedriveProgress>('GET', url, undefined, closed.signal))
        setState({ key, preview });
    };
    const fail = (error: unknown) => closed.signal.aborted || setState({ key, failure: toRequestError(error) });
    const timer = setTimeout(() => void load().catch(fail), to ? TYPING_MS : 0);
    return () => {
      clearTimeout(timer);
      closed.abort();
    };
  }, [key]);

  const { preview, failure } = state.key === key ? state : {};
  const toggle = (group: LetterGroup) => setExcluded(excluded.symmetricDifference(new Set([nameOf(group)])));
  return (
    <>
      {failure ? (
        <Alert failure={failure} />
      ) : preview?.type === 'end' ? (
        <Preview preview={preview} choice={{ to: to || undefined, records }} excluded={excluded} toggle={toggle} />
      ) : (
        <progress aria-label="Reading the dead letters" value={preview?.scanned ?? 0} max={preview?.total || 1} />
      )}
      <Field
        label="Topic"
        name="to"
        placeholder="The one that each record’s headers name"
        hint="The producers of the records can forge these headers, so check each topic above."
        onInput={setTo}
      />
    </>
  );
}

interface PreviewProps {
  readonly preview: RedriveProgress;
  readonly choice: Pick<RedriveRequest, 'to' | 'records'>;
  readonly excluded: ReadonlySet<string>;
  toggle(group: LetterGroup): void;
}

function Preview({ preview, choice, excluded, toggle }: PreviewProps) {
  const { groups, until, sentBefore, withoutPartition, unread, withheld } = preview;
  const isSelected = (group: LetterGroup): boolean => !excluded.has(nameOf(group));
  const targets = Array.from(
    Map.groupBy(groups.filter(isSelected), ({ topic }) => topic),
    ([topic, those]) => ({ topic, count: those.reduce((sum, group) => sum + group.count, 0) }),
  );
  const request: RedriveRequest = {
    ...choice,
    until,
    targets,
    groups: groups.map((group) => ({ topic: group.topic, reason: group.reason, isSelected: isSelected(group) })),
  };
  const notes = [
    sentBefore > 0 && `Sent back before, and left out: ${counted(sentBefore, 'record')}.`,
    withoutPartition > 0 &&
      `The key chooses the partition of ${counted(withoutPartition, 'record')}, because the headers name none of that topic.`,
    withheld > 0 && `An open transaction hides ${counted(withheld, 'newer offset')}.`,
    ...unread.map(({ partition, reason }) => `Partition ${partition} is left out: ${reason}.`),
  ].filter(Boolean);

  return (
    <>
      {targets.length > 0 && <input type="hidden" name="request" value={JSON.stringify(request)} />}
      <input type="hidden" name="rejected" value={preview.rejectedCount} />
      {groups.length > 0 && (
        <Table
          noun="dead letters"
          rows={groups}
          keyOf={nameOf}
          columns={[
            {
              title: 'Send',
              kind: 'actions',
              cell: (group) => (
                <input
                  type="checkbox"
                  aria-label={`Send to ${group.topic}: ${reasonText(group)}`}
                  checked={isSelected(group)}
                  onChange={() => toggle(group)}
                />
              ),
            },
            { title: 'Records', sort: (row) => row.count, kind: 'number', cell: (group) => count(group.count) },
            { title: 'To', sort: (row) => row.topic, cell: ({ topic }) => topic },
            { title: 'Reason of the failure', sort: (row) => row.reason, kind: 'code', cell: reasonText },
          ]}
        />
      )}
      <strong>
        {targets.map(({ topic, count }) => `${counted(count, 'record')} to ${topic}`).join(', ') || 'Nothing to send'}
      </strong>
      {notes.length > 0 && <small>{notes.join(' ')}</small>}
      <Rejected progress={preview} verb="cannot be sent" />
    </>
  );
}

const Rejected = ({
  progress: { rejected, rejectedCount },
  verb,
}: {
  readonly progress: RedriveProgress;
  readonly verb: string;
}) =>
  rejectedCount > 0 && (
    <details open={rejectedCount <= 3}>
      <summary class="warning-text">
        Records that {verb}: {count(rejectedCount)}
      </summary>
      <ul>
        {rejected.map(({ partition, offset, reason }) => (
          <li key={`${partition}-${offset}`}>
            <small>{`Partition ${partition}, offset ${offset}: ${reason}`}</small>
          </li>
        ))}
      </ul>
    </details>
  );
