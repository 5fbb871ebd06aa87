/** Runs the S3 sink on a store in memory and a manual clock. */
import { gunzipSync } from 'node:zlib';
import { ManualClock } from '@skarab/base/testing';
import { type Properties, SinkRun } from '@skarab/connector';
import { MemoryObjectStore } from '@skarab/object-store/testing';
import { objectSink } from '../src/s3-sink.ts';

export const NOON_MS = Date.UTC(2026, 11, 31, 12);

export class MemorySink {
  readonly store = new MemoryObjectStore();
  readonly clock = new ManualClock(NOON_MS);
  readonly sink = objectSink(() => this.store);
  readonly properties: Properties;

  constructor(properties: Properties = {}) {
    this.properties = { 's3.bucket.name': 'data', 'format.class': 'json', 'flush.size': '3', ...properties };
  }

  start(): Promise<SinkRun> {
    return SinkRun.start(this.sink, this.properties, { clock: this.clock });
  }

  /** Returns the text of each object that is not a plan. */
  files(): Record<string, string> {
    const objects = [...this.store.objects].filter(([key]) => !key.includes('_plans/'));
    return Object.fromEntries(
      objects.map(([key, { bytes }]) => [key, `${key.endsWith('.gz') ? gunzipSync(bytes) : Buffer.from(bytes)}`]),
    );
  }

  /** Returns the values in all files of JSON lines. */
  values<Value>(): Value[] {
    return Object.values(this.files()).flatMap((text) =>
      text
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line)),
    );
  }
}
