/** The components for a view's empty, loading and error states. */
import type { ComponentChildren } from 'preact';
import type { Failure } from '../../src/api/common.ts';
import { Icon } from './icon.tsx';
import type { Loaded } from './loaded.ts';

const SLOW = 'The cluster or its service is slow to respond. Wait: if it stays silent, the reason appears here.';

export const Empty = ({ title, children }: { readonly title: string; readonly children?: ComponentChildren }) => (
  <div class="empty">
    <strong>{title}</strong>
    <p>{children}</p>
  </div>
);

export const Loading = ({ text, children }: { readonly text: string; readonly children?: ComponentChildren }) => (
  <p class="empty loading" role="status">
    <Icon name="pending" /> {text}
    {children && <small>{children}</small>}
  </p>
);

export const Alert = ({ failure, retry }: { readonly failure: Failure; readonly retry?: () => void }) => (
  <div class="alert" role="alert">
    <Icon name="critical" />
    <div>
      <strong>{failure.message}</strong>
      {failure.advice && <p>{failure.advice}</p>}
    </div>
    {retry && (
      <button type="button" onClick={retry}>
        Try again
      </button>
    )}
  </div>
);

interface WhenLoadedProps<Data> {
  readonly loaded: Loaded<Data>;
  children(data: Data): ComponentChildren;
}

/**
 * Renders `children` once the data has arrived. If a refresh fails, the old data stays on screen, so that an open
 * dialog is not lost.
 */
export function WhenLoaded<Data>({ loaded: { data, failure, retry }, children }: WhenLoadedProps<Data>) {
  // A missing permission (403) or a disabled feature (409) is shown as an empty state, not as an error.
  if (data === undefined && (failure?.status === 403 || failure?.status === 409))
    return <Empty title={failure.message}>{failure.advice}</Empty>;
  const advice = `${failure?.advice ?? ''}${data === undefined ? '' : ' What you see below may be stale.'}`;
  return (
    <>
      {failure && <Alert failure={{ message: failure.message, advice }} retry={retry} />}
      {failure && data !== undefined && <span class="stale" hidden />}
      {data === undefined ? !failure && <Loading text="Loading…">{SLOW}</Loading> : children(data)}
    </>
  );
}
