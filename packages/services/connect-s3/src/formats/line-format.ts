/** The line-based file formats, JSON lines and byte arrays, in which each row ends with a separator. */
import { Buffer } from 'node:buffer';
import { Readable } from 'node:stream';
import { createGzip } from 'node:zlib';
import { Chunks } from '@skarab/data-files';
import type { Format } from './format.ts';

type Line = string | Uint8Array;

/** Creates a separator-delimited format. Files are gzip-compressed unless `gzipLevel` is undefined. */
export function lineFormat(
  extension: string,
  separator: string,
  gzipLevel: number | undefined,
  encode: Format<Line>['encode'],
): Format<Line> {
  const end = Buffer.from(separator);

  return {
    extension: gzipLevel === undefined ? extension : `${extension}.gz`,
    encode,
    open() {
      const chunks = new Chunks();
      return {
        get size() {
          return chunks.size;
        },
        append: (line) => chunks.append(line, end),
        async finish() {
          const parts = chunks.finish().map(({ bytes }) => bytes);
          if (gzipLevel === undefined) return parts;
          return Readable.from(parts)
            .pipe(createGzip({ level: gzipLevel, chunkSize: 1 << 17 }))
            .toArray();
        },
      };
    },
  };
}
