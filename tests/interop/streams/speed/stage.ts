/** What the cases of the benchmark share. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { LineProcess, Results } from '@skarab/bench';
import type { Admin, Kafka } from '@skarab/client';
import { PARTITIONS } from './inputs.ts';

export interface Stage {
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly bootstrapServers: string;
  readonly directory: string;
  readonly isQuick: boolean;
  readonly rounds: number;
  startMember(system: string): Promise<LineProcess>;
}

export interface StreamsCase {
  readonly name: string;
  readonly about: string;
  /** Writes the input. */
  prepare?(stage: Stage): Promise<void>;
  /** Returns the results of each round. */
  run(stage: Stage, system: string): Promise<Results[]>;
}

export interface Application extends AsyncDisposable {
  readonly applicationId: string;
  readonly output: string;
  /** Resolves once all tasks of the member run. Members with the same `machine` have the same state directory. */
  start(member: LineProcess, options?: { readonly machine?: string; readonly threads?: number }): Promise<unknown>;
}

export const TIMEOUT_MS = 240_000;
let applications = 0;

/** A JVM gets faster during its first minute of load, and Node.js during its first seconds. */
export const warmUpMs = ({ isQuick }: Stage, system: string): number => (system === 'jvm' && !isQuick ? 60_000 : 2000);

/** Returns a new application with its output topic. Disposing it deletes its topics and its state. */
export async function newApplication(
  stage: Stage,
  system: string,
  topology: string,
  input: string,
): Promise<Application> {
  const { admin, bootstrapServers } = stage;
  const applicationId = `app${++applications}`;
  const output = `${applicationId}-output`;
  const directory = mkdtempSync(join(stage.directory, 'state-'));
  await admin.createTopics({ name: output, partitions: PARTITIONS });

  return {
    applicationId,
    output,
    start: (member, { machine = 'a', threads = 1 } = {}) => {
      const java = system === 'jvm' ? { 'group.protocol': 'streams', 'num.stream.threads': threads } : {};
      const stateDirectory = join(directory, machine);
      return member.run(
        'start',
        { topology, input, output, applicationId, bootstrapServers, stateDirectory, ...java },
        TIMEOUT_MS,
      );
    },
    [Symbol.asyncDispose]: async () => {
      const topics = (await admin.listTopics()).map(({ name }) => name);
      await admin.deleteTopics(topics.filter((topic) => topic.startsWith(`${applicationId}-`)));
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
