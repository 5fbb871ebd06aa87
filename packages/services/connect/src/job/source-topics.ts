/** Tells a source task about the topics that its records arrive in, which transforms may have renamed. */
import type { Admin } from '@skarab/client';
import type { TopicState } from '@skarab/connector';
import type { JobScope } from './job-scope.ts';

/** Above this number of renamed topics, further ones count as not renamed. */
const MAX_ROUTES = 10_000;

export class SourceTopics {
  readonly #scope: JobScope;
  /** The topic of the latest record, by the topic that the task had given it. */
  readonly #routes = new Map<string, string>();
  #admin: Admin | undefined;

  constructor(scope: JobScope) {
    this.#scope = scope;
  }

  onRouted(from: string, to: string): void {
    if (this.#routes.size < MAX_ROUTES) this.#routes.set(from, to);
  }

  /** See `SourceTaskContext.describeTopics`. */
  readonly describe = async (topics: readonly string[]): Promise<(TopicState | undefined)[]> => {
    const scope = this.#scope;
    // Use the producer's address and credentials, because a user who may write to a topic may also describe it.
    this.#admin ??= scope.own(scope.kafkaFor('producer', scope.clientId('adminclient')).admin());
    const admin = this.#admin;
    const limits = { signal: scope.signal, timeoutMs: 10_000 };
    const names = topics.map((topic) => this.#routes.get(topic) ?? topic);
    const [{ clusterId }, listed] = await Promise.all([admin.describeCluster(limits), admin.listTopics(limits)]);
    const existing = new Set(listed.map(({ name }) => name)).intersection(new Set(names));
    const described = existing.size === 0 ? [] : await admin.describeTopics([...existing], limits);
    const states = new Map(
      described.map(({ name, topicId, partitions }) => [
        name,
        { clusterId, name, topicId, partitionCount: partitions.length },
      ]),
    );
    return names.map((name) => states.get(name));
  };
}
