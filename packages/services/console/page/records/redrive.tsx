import { useEffect, useState } from 'preact/hooks';
import type { RedriveProgress, RedriveTarget } from '../../src/api/records.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { type RequestError, streamEvents, toRequestError, urlOf } from '../shared/api.ts';
import { Field, type Values } from '../shared/fields.tsx';
import { counted } from '../shared/format.ts';

/** The dialog that redrives a dead letter queue (DLQ): it sends the records back to their source topics. */
export function Redrive({ topic }: { readonly topic: string }) {
  const [progress, setProgress] = useState<RedriveProgress>();
  const [targets, setTargets] = useState<readonly RedriveTarget[]>();
  const url = urlOf(['topics', topic, 'redrive']);

  const run = async ({ to }: Values, signal: AbortSignal): Promise<string> => {
    if (!to && targets === undefined) throw new Error('Wait for the list of target topics, or name a topic.');
    let sent = 0;
    signal.addEventListener('abort', () => setProgress(undefined));
    try {
      for await (const event of streamEvents<RedriveProgress>('POST', url, to ? { to } : { targets }, signal)) {
        setProgress(event);
        sent = event.sent;
      }
    } catch (error) {
      if (!signal.aborted) throw error;
      return `Stopped after at least ${counted(sent, 'record')}.`;
    }
    return `Sent ${counted(sent, 'record')} back.`;
  };

  return (
    <ActionButton
      label="Send back"
      title={`Send the dead letters of ${topic} back`}
      run={run}
      effect="Each record that was not sent back before is copied to the topic that its headers name, whatever the search shows. The dead letters stay here. Closing this dialog stops the work."
    >
      <Preview url={url} targets={targets} onTargets={setTargets} />
      <Field label="Topic" name="to" placeholder="The ones listed above" />
      {progress && (
        <div class="progress">
          <progress aria-label="Sending" value={progress.scanned} max={progress.total || 1} />{' '}
          {counted(progress.sent, 'record')} sent
        </div>
      )}
    </ActionButton>
  );
}

interface PreviewProps {
  readonly url: string;
  /** The target topics with their record counts. It is undefined until the preview has finished. */
  readonly targets: readonly RedriveTarget[] | undefined;
  onTargets(targets: readonly RedriveTarget[] | undefined): void;
}

/** Scans the DLQ and lists the topics that its records would be sent to, so that the user can confirm them. */
function Preview({ url, targets, onTargets }: PreviewProps) {
  const [state, setState] = useState<{ progress?: RedriveProgress; failure?: RequestError }>({});
  useEffect(() => {
    const closed = new AbortController();
    const load = async (): Promise<void> => {
      for await (const progress of streamEvents<RedriveProgress>('GET', url, undefined, closed.signal)) {
        setState({ progress });
        if (progress.type === 'end') onTargets(progress.targets);
      }
    };
    load().catch((error: unknown) => setState({ failure: toRequestError(error) }));
    return () => {
      closed.abort();
      onTargets(undefined);
    };
  }, [url]);

  const { progress, failure } = state;
  if (failure !== undefined) return <p>{`${failure.message} ${failure.advice ?? ''}`}</p>;
  if (targets === undefined)
    return <progress aria-label="Finding the targets" value={progress?.scanned ?? 0} max={progress?.total || 1} />;
  if (targets.length === 0) return <p>All records have been sent back.</p>;
  return (
    <div>
      <p>The producers of the records can forge these headers. Check each topic:</p>
      <ul>
        {targets.map(({ topic, count }) => (
          <li key={topic}>{`${counted(count, 'record')} to ${topic}`}</li>
        ))}
      </ul>
    </div>
  );
}
