/** Builds the source's core for tests that need no database. */
import { silentLogger } from '@skarab/base';
import { type Properties, readSettings } from '@skarab/connector';
import { type CaptureConfig, createCaptureConfig } from '../src/core/capture.ts';
import type { RowChange, Tuple } from '../src/core/pgoutput.ts';
import { sourceSettings } from '../src/core/settings.ts';
import { Table } from '../src/core/table.ts';
import type { ColumnInfo } from '../src/core/table-info.ts';

export const REQUIRED = {
  'database.hostname': 'db',
  'database.user': 'u',
  'database.dbname': 'shop',
  'topic.prefix': 'p',
};

export function captureWith(more: Properties = {}, warnings: string[] = []): CaptureConfig {
  const properties = { ...REQUIRED, ...more };
  const logger = { ...silentLogger, warn: (_: unknown, message: string) => void warnings.push(message) };
  return createCaptureConfig({ settings: readSettings(sourceSettings, properties), properties, logger });
}

/** `type` may end with `[]`. */
export function column(name: string, type: string, more: Partial<ColumnInfo> = {}): ColumnInfo {
  const catalogType = type.endsWith('[]') ? { name: `_${type}`, element: { name: type.slice(0, -2) } } : { name: type };
  return { name, typeId: type.length, type: catalogType, modifier: -1, isRequired: false, ...more };
}

/** The table `public.t` with the oid 1, the key `id`, and further columns. */
export function tableWith(capture: CaptureConfig, columns: readonly ColumnInfo[] = [column('v', 'text')]): Table {
  return new Table(
    {
      schema: 'public',
      name: 't',
      id: 1,
      key: ['id'],
      columns: [column('id', 'int4', { isRequired: true }), ...columns],
    },
    capture,
  );
}

export function change(
  lsn: number,
  before: Tuple | undefined,
  after: Tuple | undefined,
  isBeforeComplete = false,
): RowChange {
  return {
    kind: after === undefined ? 'DELETE' : 'UPDATE',
    lsn: BigInt(lsn),
    relationId: 1,
    before,
    isBeforeComplete,
    after,
  };
}

export const insert = (lsn: number, ...after: Tuple): RowChange => ({
  ...change(lsn, undefined, after),
  kind: 'INSERT',
});
