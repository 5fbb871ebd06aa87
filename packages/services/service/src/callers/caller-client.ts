/** The Kafka clients that all requests of one caller share. The clients are opened on first use. */
import type { Admin, Kafka, Producer } from '@skarab/client';

/** One Kafka cluster, with separately configured `Kafka` instances for each kind of client. */
export interface KafkaCluster {
  /** Used for consumers, and for any client that has no options of its own. */
  readonly kafka: Kafka;
  readonly producers: Kafka;
  readonly admins: Kafka;
}

/** How long closing waits for buffered records to be sent. */
const CLOSE_TIMEOUT_MS = 5000;

export class CallerClient {
  readonly #cluster: KafkaCluster;
  #producer: Producer | undefined;
  #admin: Admin | undefined;

  constructor(cluster: KafkaCluster) {
    this.#cluster = cluster;
  }

  /** The cluster, with this caller's credentials. You must close any client that you open with it. */
  get kafka(): Kafka {
    return this.#cluster.kafka;
  }

  /** Like `kafka`, but with the options for producers. */
  get producers(): Kafka {
    return this.#cluster.producers;
  }

  /** Returns the shared producer. Call this again for each record or request, because an idle producer is closed. */
  producer(): Producer {
    this.#producer ??= this.#cluster.producers.producer();
    return this.#producer;
  }

  /** Returns the shared admin client. Call this again for each request, because an idle client is closed. */
  admin(): Admin {
    this.#admin ??= this.#cluster.admins.admin();
    return this.#admin;
  }

  /** Flushes buffered records, and closes the connections. The next use opens them again. */
  async close(): Promise<void> {
    const producer = this.#producer;
    const admin = this.#admin;
    this.#producer = undefined;
    this.#admin = undefined;
    // Ignore the producer's errors, because each request has already received the errors of its records.
    await Promise.all([producer?.close({ timeoutMs: CLOSE_TIMEOUT_MS }).catch(() => {}), admin?.close()]);
  }
}
