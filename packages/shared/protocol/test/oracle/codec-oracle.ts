/**
 * Client of the Java program `CodecOracle`, which runs Kafka's own codecs.
 *
 * It responds in order, and any number of requests may be in flight.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { KafkaJvm } from '../../../../../tests/harness/kafka-jvm/jvm.ts';

/** The result of decoding a message with Kafka. */
export interface JavaReading {
  readonly json: string;
  readonly bytes: Buffer;
}

interface PendingRequest {
  resolve(response: Buffer): void;
  reject(error: Error): void;
}

const source = join(dirname(fileURLToPath(import.meta.url)), 'CodecOracle.java');

/** A running oracle. Call `close` to end its process. */
export class CodecOracle {
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #pending: PendingRequest[] = [];
  #received: Buffer = Buffer.alloc(0);
  #errors = '';

  private constructor(process: ChildProcessWithoutNullStreams) {
    this.#process = process;
    process.stdout.on('data', (chunk: Buffer) => this.#receive(chunk));
    process.stderr.on('data', (chunk: Buffer) => {
      this.#errors += chunk.toString();
    });
    process.stdin.on('error', () => {});
    process.on('close', (code) => {
      for (const { reject } of this.#pending.splice(0))
        reject(new Error(`the oracle exited with code ${code}: ${this.#errors}`));
    });
  }

  /** Compiles the Java program if necessary, and starts it. */
  static async start(jvm: KafkaJvm): Promise<CodecOracle> {
    const classes = await jvm.compile(source);
    const classpath = [jvm.classpath, classes].join(delimiter);
    const options = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xmx256m', '-cp', classpath, 'CodecOracle'];
    return new CodecOracle(spawn(jvm.java, options, { stdio: 'pipe' }));
  }

  /**
   * Decodes a message and encodes it again.
   *
   * @throws Error with Kafka's message.
   */
  async decode(className: string, version: number, bytes: Uint8Array): Promise<JavaReading> {
    const response = await this.#request('D', className, version, bytes);
    const end = 4 + response.readInt32BE(0);
    return { json: response.toString('utf8', 4, end), bytes: response.subarray(end) };
  }

  /**
   * Encodes a message given as JSON.
   *
   * @throws Error with Kafka's message.
   */
  encode(className: string, version: number, json: string): Promise<Buffer> {
    return this.#request('J', className, version, Buffer.from(json));
  }

  close(): void {
    this.#process.stdin.end();
  }

  #request(operation: string, className: string, version: number, payload: Uint8Array): Promise<Buffer> {
    const name = Buffer.from(className);
    const head = Buffer.alloc(9);
    head.writeInt32BE(5 + name.length + payload.length, 0);
    head.write(operation, 4, 'latin1');
    head.writeInt16BE(version, 5);
    head.writeInt16BE(name.length, 7);
    this.#process.stdin.write(Buffer.concat([head, name, payload]));
    return new Promise((resolve, reject) => this.#pending.push({ resolve, reject }));
  }

  #receive(chunk: Buffer): void {
    this.#received = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
    let position = 0;
    while (this.#received.length - position >= 4) {
      const end = position + 4 + this.#received.readInt32BE(position);
      if (this.#received.length < end) break;
      const pending = this.#pending.shift();
      const failed = this.#received[position + 4] !== 0;
      const content = this.#received.subarray(position + 5, end);
      if (failed) pending?.reject(new Error(content.toString()));
      else pending?.resolve(content);
      position = end;
    }
    this.#received = this.#received.subarray(position);
  }
}
