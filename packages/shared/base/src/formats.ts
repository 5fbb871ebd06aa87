/**
 * Every format of Skarab's own that outlives a process, or passes between two processes. Each entry needs a sample in
 * tests/formats, and a row for docs/compatibility.md in tools/docs/format-rows.ts.
 *
 * `title` is what error messages call the format. This build writes `version`, and reads no higher one.
 */
export const FORMATS = {
  'log-sizes': { title: 'log sizes', version: 0 },
  'opening-time': { title: 'opening time', version: 1 },
  'missing-records': { title: 'missing records', version: 1 },
  'known-directories': { title: 'known directories', version: 1 },
  'repair-report': { title: 'repair report', version: 1 },
  'committed-offset': { title: 'committed metadata offset', version: 1 },
  'advertised-addresses': { title: 'advertised addresses', version: 1 },
  'segment-manifest': { title: 'segment manifest', version: 1 },
  'remote-log-snapshot': { title: 'remote log snapshot', version: 1 },

  'streams-commit': { title: 'streams commit metadata', version: 1 },
  'streams-records': { title: 'streams records', version: 1 },
  'streams-assignment': { title: 'streams assignment', version: 1 },
  'streams-state': { title: 'streams local state', version: 1 },

  'encrypted-secret': { title: 'encrypted secret', version: 1 },
  'postgres-source-offset': { title: 'PostgreSQL source offset', version: 1 },
  'postgres-sink-offsets': { title: 'PostgreSQL sink offsets', version: 1 },
  'iceberg-offsets': { title: 'Iceberg sink offsets', version: 1 },
  'iceberg-backfill': { title: 'Iceberg column backfill', version: 1 },
  'iceberg-receipts': { title: 'Iceberg sink receipts', version: 1 },
  's3-plan': { title: 'S3 upload plan', version: 1 },

  'offset-map': { title: 'offset map', version: 1 },
  'checkpoint-origin': { title: 'checkpoint origin', version: 1 },
  'flow-state': { title: 'flow state', version: 1 },
  'flow-gaps': { title: 'replication gaps', version: 1 },
  'mirror-offset': { title: 'replication offset', version: 1 },

  'registry-epoch': { title: 'registry writer epoch', version: 1 },
  'forwarded-caller': { title: 'forwarded caller', version: 1 },
  'idempotency-keys': { title: 'idempotency keys', version: 1 },
  'gateway-messages': { title: 'gateway messages', version: 1 },
  'gateway-cursor': { title: 'stream cursor', version: 1 },
  'redrive-ledger': { title: 'redrive ledger', version: 1 },
  'rebalancer-state': { title: 'rebalancer state', version: 1 },
  'rebalance-plan': { title: 'rebalance plan', version: 1 },

  'cluster-state': { title: 'cluster state', version: 1 },
  'ca-state': { title: 'CA state', version: 1 },
  'pod-template': { title: 'pod template', version: 1 },
  'user-grants': { title: 'user grants', version: 1 },
  'rebalance-preconditions': { title: 'rebalance preconditions', version: 1 },
} as const;

export type FormatId = keyof typeof FORMATS;
