import { useEffect, useRef, useState } from 'preact/hooks';
import type { SearchProgress, ShownRecord } from '../../src/api/records.ts';
import { type RequestError, streamEvents, toRequestError } from '../shared/api.ts';

/** The maximum number of records that the live view keeps, however fast they arrive. */
export const LIVE_LENGTH = 100;

interface SearchState {
  readonly phase: 'running' | 'ended' | 'stopped';
  readonly records: readonly ShownRecord[];
  readonly progress?: SearchProgress;
  readonly failure?: RequestError;
}

export interface Search extends SearchState {
  stop(): void;
  restart(): void;
}

const BEGINNING: SearchState = { phase: 'running', records: [] };

function applyProgress(last: SearchState, progress: SearchProgress, isLive: boolean): SearchState {
  const records = isLive
    ? [...(progress.records ?? []).toReversed(), ...last.records].slice(0, LIVE_LENGTH)
    : (progress.records ?? last.records);
  return { phase: progress.type === 'end' ? 'ended' : 'running', records, progress };
}

/** Runs a record search until it ends, the user stops it, the URL changes, or the component unmounts. */
export function useSearch(url: string, isLive: boolean): Search {
  const [state, setState] = useState(BEGINNING);
  const [round, setRound] = useState(0);
  const running = useRef<AbortController>(undefined);

  useEffect(() => {
    const own = new AbortController();
    running.current = own;
    setState(BEGINNING);
    const run = async (): Promise<void> => {
      for await (const progress of streamEvents<SearchProgress>('GET', url, undefined, own.signal))
        setState((last) => applyProgress(last, progress, isLive));
    };
    run().catch(
      (error) =>
        own.signal.aborted || setState((last) => ({ ...last, phase: 'stopped', failure: toRequestError(error) })),
    );
    return () => own.abort();
  }, [url, round]);

  const stop = (): void => {
    running.current?.abort();
    setState((last) => ({ ...last, phase: 'stopped' }));
  };
  return { ...state, stop, restart: () => setRound((last) => last + 1) };
}
