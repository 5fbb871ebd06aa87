/**
 * Selects records by their key and headers: `?key=customer-7&header.region=eu`.
 */
import { keyTextOf } from '../records/record-json.ts';
import type { StreamRecord } from '../records/stream-record.ts';

export type RecordFilter = (record: StreamRecord) => boolean;

const HEADER_PREFIX = 'header.';

export function recordFilter(query: URLSearchParams): RecordFilter {
  const keys = query.getAll('key').map((key) => Buffer.from(key));
  const headers = [...query]
    .filter(([name]) => name.startsWith(HEADER_PREFIX))
    .map(([name, value]) => [name.slice(HEADER_PREFIX.length), Buffer.from(value)] as const);
  const hasKey = ({ record, decoded }: StreamRecord): boolean => {
    const own = decoded?.key === undefined ? record.keyBytes : Buffer.from(keyTextOf(decoded.key));
    return keys.some((key) => own?.equals(key) === true);
  };
  return (found) =>
    (keys.length === 0 || hasKey(found)) &&
    headers.every(([name, value]) => found.record.header(name)?.equals(value) === true);
}
