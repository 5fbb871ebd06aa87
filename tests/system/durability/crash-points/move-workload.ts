/**
 * Moves replicas between the two log directories. Every accepted move must complete, even after a crash.
 */

import {
  type AlterReplicaLogDirsResponse,
  ApiKey,
  type DescribeLogDirsResponse,
  ErrorCode,
  errorName,
  newAlterReplicaLogDir,
  newAlterReplicaLogDirsRequest,
  newAlterReplicaLogDirTopic,
  newDescribeLogDirsRequest,
} from '@skarab/protocol';
import { until } from '../../../harness/eventually.ts';
import type { RawClient } from '../../../harness/raw-client/raw-client.ts';
import type { Workload } from './workload.ts';

export class MoveWorkload implements Workload {
  readonly name = 'moves';
  readonly #directories: readonly [string, string];
  /** Partition 0 of each topic is moved. */
  readonly #topics: readonly string[];
  /** The log directory in which each replica must end up. */
  readonly #targets = new Map<string, string>();

  constructor(directories: readonly [string, string], topics: readonly string[]) {
    this.#directories = directories;
    this.#topics = topics;
  }

  /** Starts to move each replica to the other directory, without waiting for the end. */
  async work(client: RawClient): Promise<void> {
    const { current } = await this.#where(client);
    for (const name of this.#topics) {
      const [one, other] = this.#directories;
      const path = current.get(name) === one ? other : one;
      this.#targets.delete(name);
      const topics = [newAlterReplicaLogDirTopic({ name, partitions: [0] })];
      const request = newAlterReplicaLogDirsRequest({ dirs: [newAlterReplicaLogDir({ path, topics })] });
      const response = await client.call<AlterReplicaLogDirsResponse>(ApiKey.ALTER_REPLICA_LOG_DIRS, 2, request);
      const errorCode = response.results[0]!.partitions[0]!.errorCode;
      if (errorCode !== ErrorCode.NONE) throw new Error(`move of ${name}: ${errorName(errorCode)}`);
      this.#targets.set(name, path);
    }
  }

  /** A disk error may abort a move, but no move may stay incomplete. */
  async check(client: RawClient, hasFailed: boolean): Promise<void> {
    let incomplete = '';
    await until(
      async () => {
        const { current, future } = await this.#where(client);
        const late = [...this.#targets].filter(([name, path]) => !hasFailed && current.get(name) !== path);
        incomplete = `moves of ${late.map(([name]) => name)}; copies: ${[...future.keys()]}`;
        return late.length === 0 && future.size === 0;
      },
      { what: () => incomplete },
    );
  }

  async #where(client: RawClient): Promise<{ current: Map<string, string>; future: Map<string, string> }> {
    const request = newDescribeLogDirsRequest({ topics: null });
    const { results } = await client.call<DescribeLogDirsResponse>(ApiKey.DESCRIBE_LOG_DIRS, 4, request);
    const current = new Map<string, string>();
    const future = new Map<string, string>();
    for (const { logDir, topics } of results)
      for (const { name, partitions } of topics)
        for (const { partitionIndex, isFutureKey } of partitions)
          if (partitionIndex === 0) (isFutureKey ? future : current).set(name, logDir);
    return { current, future };
  }
}
