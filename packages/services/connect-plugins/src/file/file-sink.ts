/**
 * The connector that appends values to a file, or to the standard output.
 * Source: org.apache.kafka.connect.file.FileStreamSinkTask.
 */
import { Buffer } from 'node:buffer';
import { constants, open } from 'node:fs/promises';
import { defineSink, type SinkRecord, type SinkTask, setting } from '@skarab/connector';
import { javaText } from '../core/data/java-text.ts';

const { O_APPEND, O_CREAT, O_NOFOLLOW, O_WRONLY } = constants;

const linesOf = (records: readonly SinkRecord[]): string =>
  records.map(({ valueSchema, value }) => `${javaText({ schema: valueSchema, value })}\n`).join('');

const standardOutput: SinkTask = {
  put: (records) =>
    new Promise((resolve, reject) =>
      process.stdout.write(linesOf(records), (error) => (error ? reject(error) : resolve())),
    ),
};

async function appendingTo(file: string): Promise<SinkTask> {
  const handle = await open(file, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW).catch((cause: Error) => {
    throw new Error(`Couldn't find or create file '${file}' for FileStreamSinkTask: ${cause.message}`, { cause });
  });
  return {
    async put(records) {
      // Write the batch with one call if possible. `appendFile` writes in chunks, which could interleave with another
      // task's writes.
      const bytes = Buffer.from(linesOf(records));
      for (let done = 0; done < bytes.length; ) done += (await handle.write(bytes, done)).bytesWritten;
    },
    // Devices and pipes, such as /dev/stdout, cannot be synced.
    flush: () =>
      handle.datasync().catch((error: NodeJS.ErrnoException) => {
        if (error.code !== 'EINVAL' && error.code !== 'ENOTSUP') throw error;
      }),
    close: () => handle.close(),
  };
}

/** Writes one line per record, with the value formatted like Java's `toString`. */
export const fileSink = defineSink({
  className: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  taskClass: 'org.apache.kafka.connect.file.FileStreamSinkTask',
  settings: {
    file: setting.string('The file to append to. Without it, the lines go to the standard output.', {
      default: null,
      importance: 'HIGH',
    }),
  },
  alterOffsets: () => true,
  start: ({ settings: { file }, resolveFile }) => (file ? appendingTo(resolveFile(file)) : standardOutput),
});
