import { useEffect, useState } from 'preact/hooks';
import { events, type RequestError, request, toRequestError } from './api.ts';

export interface Loaded<Data> {
  /** The latest response. It is kept while a new URL loads, and when a refresh fails with any status but 404. */
  readonly data?: Data | undefined;
  /** When `data` arrived, unless a later request has failed. */
  readonly loadedMs?: number | undefined;
  readonly failure?: RequestError | undefined;
  /** Whether `data` is still the response for a previous URL. */
  readonly isStale: boolean;
  retry(): void;
}

/** A request that hangs must end as a failure, or its old data would stay on screen as if it were current. */
const TIMEOUT_MS = 60_000;

export const ONCE = Number.POSITIVE_INFINITY;

/**
 * Loads a URL. It reloads the URL every `pauseMs`, and whenever the user has changed something in the cluster. Requests
 * never overlap, and polling pauses while the browser tab is hidden.
 */
export function useLoaded<Data>(
  url: string | undefined,
  pauseMs: number | ((data: Data) => number) = 5000,
): Loaded<Data> {
  const [state, setState] = useState<{
    url?: string;
    data?: Data | undefined;
    loadedMs?: number;
    failure?: RequestError;
  }>({});
  const [round, setRound] = useState(0);
  const retry = (): void => setRound((last) => last + 1);

  useEffect(() => {
    if (url === undefined) return;
    const stop = new AbortController();
    const { signal } = stop;
    let timer: number | undefined;

    const repeat = (): void => {
      if (document.hidden) document.addEventListener('visibilitychange', repeat, { once: true, signal });
      else void load();
    };

    const load = async (): Promise<void> => {
      let delayMs = typeof pauseMs === 'number' ? pauseMs : 10_000;
      try {
        const data = await request<Data>(
          'GET',
          url,
          undefined,
          AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
        );
        if (signal.aborted) return;
        setState({ url, data, loadedMs: Date.now() });
        if (typeof pauseMs === 'function') delayMs = pauseMs(data);
      } catch (error) {
        if (signal.aborted) return;
        const failure = toRequestError(error);
        setState((last) => ({
          url,
          data: last.url === url && failure.status !== 404 ? last.data : undefined,
          failure,
        }));
      }
      if (delayMs !== ONCE) timer = setTimeout(repeat, delayMs);
    };

    void load();
    if (pauseMs !== ONCE) events.addEventListener('change', retry, { signal });
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [url, round]);

  const isStale = state.url !== url;
  return { data: state.data, loadedMs: state.loadedMs, failure: isStale ? undefined : state.failure, isStale, retry };
}
