/**
 * The connector that follows a file, or the standard input, line by line.
 * Source: org.apache.kafka.connect.file.FileStreamSourceTask.
 */
import { Buffer } from 'node:buffer';
import { constants, type FileHandle, open } from 'node:fs/promises';
import {
  defineSource,
  PermanentError,
  type SourceOffsetChange,
  type SourceRecord,
  type SourceTaskContext,
  schemaOf,
  setting,
  sleep,
} from '@skarab/connector';
import { LineSplitter } from '../core/line-splitter.ts';

const STRING = schemaOf.string();
const CHUNK_SIZE = 64 * 1024;
const POLL_INTERVAL_MS = 250;

const settings = {
  file: setting.string('The file to read. Without it, the standard input is read.', {
    default: null,
    importance: 'HIGH',
  }),
  topic: setting.topic('The topic that receives a record for each line.', {
    check: (topic) => (topic === '' ? 'String must be non-empty' : undefined),
  }),
  'batch.size': setting.int('The maximum number of lines in one batch.', {
    default: 2000,
    importance: 'LOW',
  }),
};

type Context = SourceTaskContext<typeof settings>;

const wait = ({ clock, signal }: Context): Promise<void> => sleep(clock, POLL_INTERVAL_MS, signal);

async function openWhenPresent(context: Context, file: string): Promise<FileHandle | undefined> {
  for (let attempt = 0; !context.signal.aborted; attempt++) {
    try {
      return await open(context.resolveFile(file), constants.O_RDONLY | constants.O_NOFOLLOW);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      if (attempt === 0) context.logger.warn({ file }, 'The file does not exist. The task waits until it is created.');
      await wait(context);
    }
  }
  return undefined;
}

/**
 * Follows a file from the byte position `start`, like `tail -f`. Each chunk reuses one buffer, and is valid only until
 * the next is requested.
 */
async function* fileChunks(context: Context, file: string, start: number): AsyncIterable<Buffer> {
  const handle = await openWhenPresent(context, file);
  if (handle === undefined) return;

  try {
    const buffer = Buffer.allocUnsafe(CHUNK_SIZE);
    let hasWarned = false;

    for (let position = start; !context.signal.aborted; ) {
      const { bytesRead } = await handle.read(buffer, 0, buffer.length, position);
      position += bytesRead;
      if (bytesRead > 0) {
        yield buffer.subarray(0, bytesRead);
        continue;
      }

      const isShorter = (await handle.stat()).size < position;
      if (isShorter && !hasWarned)
        context.logger.warn(
          { file, position },
          'The file ends before the offset. To read it from its start, stop the connector and reset its offsets.',
        );

      hasWarned = isShorter;
      await wait(context);
    }
  } finally {
    await handle.close();
  }
}

/**
 * Reads standard input by polling. Async iteration would destroy the stream when the task stops, and the next task
 * needs it.
 */
async function* inputChunks(context: Context): AsyncIterable<Buffer> {
  while (!context.signal.aborted) {
    const chunk: Buffer | null = process.stdin.read();
    if (chunk === null) await wait(context);
    else yield chunk;
  }
}

async function* batches(context: Context): AsyncIterable<SourceRecord[]> {
  const { file, topic } = context.settings;
  const batchSize = Math.max(1, context.settings['batch.size']);
  const sourcePartition = { filename: file };
  const start = (file ? (await context.storedOffsets([sourcePartition]))[0]?.['position'] : undefined) ?? 0;
  if (!isPosition(start)) throw new PermanentError('Offset position is the incorrect type');

  const splitter = new LineSplitter(start);
  for await (const chunk of file ? fileChunks(context, file, start) : inputChunks(context)) {
    const timestamp = context.clock.nowMs();
    const records = splitter.split(chunk).map(({ text, position }) => ({
      topic,
      valueSchema: STRING,
      value: text,
      timestamp,
      sourcePartition,
      sourceOffset: { position: file ? position : null },
    }));
    for (let index = 0; index < records.length; index += batchSize) yield records.slice(index, index + batchSize);
  }
}

const isPosition = (value: unknown): value is number => Number.isSafeInteger(value);

function validateOffsetChange({ sourcePartition, sourceOffset }: SourceOffsetChange): string | undefined {
  if (sourceOffset === null) return undefined;
  const { position } = sourceOffset;
  if (position === undefined) return "Offset objects should either be null or contain the key 'position'";
  if (!isPosition(position)) return "The value for the 'position' key in the offset is expected to be a Long value";
  if (position < 0) return "The value for the 'position' key in the offset should be a non-negative value";
  if (!sourcePartition) return 'Partition objects cannot be null';
  return 'filename' in sourcePartition ? undefined : "Partition objects should contain the key 'filename'";
}

/** Produces one record per line of a file. The source offset is the byte position. */
export const fileSource = defineSource({
  className: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  taskClass: 'org.apache.kafka.connect.file.FileStreamSourceTask',
  settings,
  isExactlyOnce: ({ file }) => Boolean(file),
  alterOffsets({ settings: { file } }, changes) {
    const problem = file
      ? changes.map(validateOffsetChange).find(Boolean)
      : "Offsets cannot be modified if the 'file' configuration is unspecified. This is because stdin is used for input and offsets are not tracked.";
    if (problem !== undefined) throw new PermanentError(problem);
    return true;
  },
  start: (context) => ({ batches: () => batches(context) }),
});
