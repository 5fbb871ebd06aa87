/** Runs `skarab verify-cdc`, and prints its reports. */
import { foregroundClock } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { type ProgramContext, Progress } from '@skarab/command-line';
import { readClientProperties } from '@skarab/command-line/client-properties';
import { OfflineConnectors } from '@skarab/connect';
import { type TableReport, verifyTables } from '@skarab/connect-postgres/verify';

type VerifyCdcOptions = Record<
  'sink' | 'bootstrap-server' | 'command-config' | 'worker' | 'tables' | 'wait',
  string | undefined
> & { readonly json: boolean };

const MAX_PRINTED_KEYS = 20;
const EXIT_CODES = { equal: 0, different: 1, unverified: 3 };

export async function verifyCdc(file: string, values: VerifyCdcOptions, context: ProgramContext): Promise<number> {
  const connectors = new OfflineConnectors(readClientProperties(values.worker), context.env);
  const source = connectors.read(file);
  const topics = () => ({
    kafka: Kafka.fromProperties(
      readClientProperties(values['command-config']).set('bootstrap.servers', values['bootstrap-server']!),
    ),
    keyConverter: connectors.converter('key', source),
    valueConverter: connectors.converter('value', source),
  });

  const progress = new Progress(context.stderr);
  const verdicts = new Set<TableReport['verdict']>();
  for await (const report of verifyTables({
    source,
    replica: values.sink === undefined ? topics() : { sink: connectors.read(values.sink) },
    tables: values.tables,
    waitMs: 1000 * Number(values.wait ?? 30),
    clock: foregroundClock,
    signal: new AbortController().signal,
    onProgress: (text, share) => progress.show(text, share),
  })) {
    progress.clear();
    verdicts.add(report.verdict);
    context.stdout.write(`${values.json ? JSON.stringify(report) : describe(report)}\n`);
  }

  if (verdicts.size === 0) context.stderr.write('No captured table matches, so nothing was compared.\n');
  if (verdicts.has('different')) return EXIT_CODES.different;
  return verdicts.has('unverified') || verdicts.size === 0 ? EXIT_CODES.unverified : EXIT_CODES.equal;
}

function describe({ table, verdict, reason, rows, isComplete, differences, skippedColumns }: TableReport): string {
  const summary = {
    equal: `equal, ${rows} rows`,
    different: `DIFFERENT in ${isComplete ? '' : 'at least '}${differences.length} keys, ${rows} rows compared`,
    unverified: `NOT VERIFIED: ${reason}`,
  }[verdict];
  const keys = differences.slice(0, MAX_PRINTED_KEYS).map(({ kind, key, columns }) => {
    const pairs = Object.entries(key).map((pair) => pair.join('='));
    return `  ${kind.padEnd(9)} ${pairs.join(', ')}${columns.length > 0 ? ` in ${columns.join(', ')}` : ''}`;
  });

  return [
    `${table}: ${summary}${skippedColumns.length > 0 ? ` (without ${skippedColumns.join(', ')})` : ''}`,
    ...keys,
    ...(differences.length > keys.length ? [`  and ${differences.length - keys.length} more; --json lists them`] : []),
  ].join('\n');
}
