/** What a view shows when it is empty, loading or has failed. */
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

interface WhenProps<Data> {
  readonly loaded: Loaded<Data>;
  children(data: Data): ComponentChildren;
}

/** Shows the data when it has arrived. If a later request fails, the data stays, so that an open dialog is not lost. */
export function When<Data>({ loaded: { data, failure, retry }, children }: WhenProps<Data>) {
  // A missing right, or a feature that is switched off, is no fault.
  if (data === undefined && (failure?.status === 403 || failure?.status === 409))
    return <Empty title={failure.message}>{failure.advice}</Empty>;
  const advice = `${failure?.advice ?? ''}${data === undefined ? '' : ' What you see below may be stale.'}`;
  return (
    <>
      {failure && <Alert failure={{ message: failure.message, advice }} retry={retry} />}
      {data === undefined ? !failure && <Loading text="Loading…">{SLOW}</Loading> : children(data)}
    </>
  );
}
