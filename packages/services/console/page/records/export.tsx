import { useEffect, useState } from 'preact/hooks';
import type { ExportFormat } from '../../src/api/records.ts';
import { type RequestError, send, toRequestError, urlOf } from '../shared/api.ts';
import { download } from '../shared/download.ts';
import { counted, size } from '../shared/format.ts';
import { notify } from '../shared/toast.tsx';
import { searchQuery } from './search-form.tsx';

const FORMATS: Readonly<Record<ExportFormat, string>> = { jsonl: 'JSON lines', csv: 'CSV' };
const INCOMPLETE = /(?:^|\n)(?:\{"incomplete":"(.*)"\}|"incomplete: (.*)"\r)\n$/;
/**
 * A proxy can end a response cleanly although the console has gone. Only the trailer proves that nothing is missing.
 */
const TRAILER = /(?<=^|\n)\{"exported":(\d+)\}\n$/;

interface Props {
  readonly topic: string;
  onFailure(failure: RequestError | undefined): void;
}

/** Saves all matches of the current search as a file, and reports if the file is incomplete. */
export function Export({ topic, onFailure }: Props) {
  const [running, setRunning] = useState<AbortController>();
  useEffect(() => () => running?.abort(), [running]);

  const save = async (format: string): Promise<void> => {
    const stop = new AbortController();
    setRunning(stop);
    onFailure(undefined);
    try {
      const url = urlOf(['topics', topic, 'export'], { ...searchQuery(), cursor: undefined, format, trailer: 'true' });
      const body = await (await send('GET', url, undefined, stop.signal)).blob();
      const trailer = TRAILER.exec(await body.slice(-100).text());
      if (trailer === null) throw new Error('The export was cut off on its way, and was not saved. Try again.');
      const file = body.slice(0, -trailer[0].length, body.type);
      download(`${topic}.${format}`, file);
      const gap = INCOMPLETE.exec(await file.slice(-10_000).text());
      if (gap !== null) throw new Error(`The export is incomplete. ${gap[1] ?? gap[2]}`);
      notify(`Exported ${counted(Number(trailer[1]), 'record')}, ${size(file.size)}.`);
    } catch (error) {
      if (!stop.signal.aborted) onFailure(toRequestError(error));
    }
    setRunning(undefined);
  };

  return running ? (
    <button type="button" onClick={() => running.abort()}>
      Stop the export
    </button>
  ) : (
    <select
      aria-label="Export"
      value=""
      onChange={({ currentTarget }) => void (currentTarget.value && save(currentTarget.value))}
    >
      <option value="">Export…</option>
      {Object.entries(FORMATS).map(([format, label]) => (
        <option key={format} value={format}>
          {label}
        </option>
      ))}
    </select>
  );
}
