/**
 * Gives read-your-writes consistency across nodes: a read sees every change that any node has already acknowledged. To
 * that end, a follower first reads to the end of the topic.
 */
import type { Logger } from '@skarab/base';
import type { LeaderElection } from './leader-election.ts';
import type { SchemaLog } from './schema-log.ts';

export class FreshReads {
  readonly #log: Pick<SchemaLog, 'refresh'>;
  readonly #election: Pick<LeaderElection, 'leader'>;
  readonly #logger: Logger;
  /**
   * The reads that wait for the next refresh. They cannot use the refresh in flight, which may have begun before a
   * change that they must see.
   */
  readonly #waiting: (() => void)[] = [];
  #isRefreshing = false;
  #isFailing = false;
  /**
   * The current election term, if this node is the leader and has read all changes of earlier leaders. Reads need no
   * refresh during this term.
   */
  #currentTerm: number | undefined;

  constructor(log: Pick<SchemaLog, 'refresh'>, election: Pick<LeaderElection, 'leader'>, logger: Logger) {
    this.#log = log;
    this.#election = election;
    this.#logger = logger;
  }

  /**
   * Resolves when the state is fresh, and never rejects. While Kafka is unreachable, it resolves at once, and the read
   * may be stale.
   */
  async ready(): Promise<void> {
    if (this.#currentTerm !== undefined && this.#currentTerm === this.#ownTerm()) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    if (this.#isFailing) resolve();
    else this.#waiting.push(resolve);
    if (!this.#isRefreshing) void this.#refresh();
    await promise;
  }

  async #refresh(): Promise<void> {
    this.#isRefreshing = true;
    do {
      const reads = this.#waiting.splice(0);
      const term = this.#ownTerm();
      try {
        await this.#log.refresh();
        this.#currentTerm = term;
        this.#isFailing = false;
      } catch (error) {
        if (!this.#isFailing) this.#logger.warn({ error }, 'cannot read the end of the topic, responses may be stale');
        this.#isFailing = true;
        for (const resolve of this.#waiting.splice(0)) resolve();
      }
      for (const resolve of reads) resolve();
    } while (this.#waiting.length > 0);
    this.#isRefreshing = false;
  }

  #ownTerm(): number | undefined {
    const { leader } = this.#election;
    return leader?.writer === undefined ? undefined : leader.term;
  }
}
