/**
 * Prints the records of a consumer until the record limit is reached, the timeout expires, or a signal arrives.
 *
 * Source: org.apache.kafka.tools.consumer.ConsoleConsumer, ConsoleShareConsumer.
 */
import type { ToolContext } from '../kafka-tool.ts';
import { MAX_TIMER_MS, StopRequest } from '../stop-request.ts';
import type { MessageFormatter, PrintedRecord } from './message-formatter.ts';
import type { PrintOption } from './print-options.ts';
import { RecordOutput } from './record-output.ts';

export interface PrintedConsumer<Received> extends AsyncIterable<Received> {
  close(): Promise<void>;
}

/**
 * Prints records, and resolves with the exit code. `open` must return a consumer that stops iterating when the abort
 * signal fires.
 *
 * @throws any error of the consumer or of `format`.
 */
export async function printRecords<Received extends PrintedRecord>(
  { args, stdout, stderr, endRequested }: ToolContext<PrintOption>,
  open: (signal: AbortSignal) => PrintedConsumer<Received>,
  format: MessageFormatter<Received>,
): Promise<number> {
  const limit = args.integer('max-messages') ?? -1;
  const timeoutMs = Number(args.long('timeout-ms') ?? -1);
  const stop = new StopRequest(endRequested);
  const consumer = open(stop.signal);
  const output = new RecordOutput(stdout, () => {
    stderr.write('Unable to write to standard out, closing consumer.\n');
    stop.now();
  });
  const hasTimeout = timeoutMs >= 0 && timeoutMs <= MAX_TIMER_MS;
  const timer = hasTimeout ? setTimeout(() => stop.now(), timeoutMs) : undefined;
  let count = 0;

  try {
    if (limit !== 0)
      for await (const record of consumer) {
        timer?.refresh();
        count++;
        format(record, output);
        // Stop the consumer instead of using `break`, so that this record counts as processed.
        if (count === limit) stop.now();
      }
  } finally {
    clearTimeout(timer);
    output.flush();
    await consumer.close();
    stderr.write(`Processed a total of ${count} messages\n`);
  }

  if (stop.isInterrupted && args.has('enable-systest-events')) stdout.write('shutdown_complete\n');
  return stop.exitCode;
}
