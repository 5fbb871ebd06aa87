/** Runs instances of a Kafka Streams word count (java/WordCount.java). */
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { KafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { JavaProcess } from './java-process.ts';

const STATE_TIMEOUT_MS = 60_000;
const source = join(import.meta.dirname, 'java', 'WordCount.java');

export interface WordCountPlan {
  readonly bootstrapServers: string;
  readonly application: string;
  readonly stateDirectory: string;
  /** Configuration of Kafka Streams, and `pause.ms`, the processing time per line. */
  readonly settings?: Readonly<Record<string, string>>;
}

export class WordCount {
  readonly #process: JavaProcess;

  private constructor(process: JavaProcess) {
    this.#process = process;
  }

  /** Starts an instance; resolves once it is running. */
  static async start(t: TestContext, jvm: KafkaJvm, plan: WordCountPlan): Promise<WordCount> {
    const { bootstrapServers, application, stateDirectory, settings = {} } = plan;
    const pairs = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
    const args = ['WordCount', bootstrapServers, application, stateDirectory, ...pairs];
    const process = new JavaProcess(t, jvm, 'kafka-run-class', args, await jvm.compile(source));
    const isRunning = async (): Promise<boolean> => process.output.includes('state RUNNING');
    await process.until(isRunning, 'the word count is running', STATE_TIMEOUT_MS);
    return new WordCount(process);
  }

  /**
   * Waits until a condition is true.
   *
   * @throws Error if the instance exits.
   */
  until(holds: () => Promise<boolean>, what: string, withinMs?: number): Promise<void> {
    return this.#process.until(holds, what, withinMs);
  }

  /** Kills the instance. */
  kill(): Promise<void> {
    return this.#process.kill();
  }

  /** Stops the instance cleanly. */
  close(): Promise<void> {
    return this.#process.stop();
  }
}
