/**
 * The broker's view of the cluster: the metadata image that clients see, and the lookups that requests need.
 *
 * After the logs are loaded, only the metadata publisher updates the cache. If several lookups must agree with each
 * other, read `image` once and use it for all of them.
 * Source: org.apache.kafka.metadata.KRaftMetadataCache.
 */
import { type BrokerRegistration, EMPTY_IMAGE, type MetadataImage, type TopicImage } from '@skarab/metadata';

/** The address of a broker on one listener. */
export interface NodeEndpoint {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  readonly isFenced: boolean;
}

export class MetadataCache {
  /**
   * The latest metadata image, which the broker uses internally. Clients see this image only after the broker has
   * created the replicas in it.
   */
  newestImage: MetadataImage = EMPTY_IMAGE;
  #image: MetadataImage = EMPTY_IMAGE;

  get image(): MetadataImage {
    return this.#image;
  }

  /** Makes a newer image the current one. */
  publish(image: MetadataImage): void {
    this.#image = image;
  }

  topic(name: string): TopicImage | undefined {
    return this.#image.topics.byName.get(name);
  }

  topicById(id: string): TopicImage | undefined {
    return this.#image.topics.byId.get(id);
  }

  /**
   * Returns each broker's address on a listener, ordered by broker ID. Fenced brokers are included only if
   * `includeFenced` is set.
   */
  endpoints(listenerName: string, includeFenced = false): NodeEndpoint[] {
    const found: NodeEndpoint[] = [];
    for (const broker of this.#image.cluster.brokers.values()) {
      const endpoint = endpointOf(broker, listenerName);
      if (endpoint !== undefined && (includeFenced || !broker.fenced)) found.push(endpoint);
    }
    return found.sort((a, b) => a.nodeId - b.nodeId);
  }

  /** Returns undefined if the broker is unknown, fenced, or does not have the listener. */
  endpoint(brokerId: number, listenerName: string): NodeEndpoint | undefined {
    const broker = this.#image.cluster.brokers.get(brokerId);
    return broker === undefined || broker.fenced ? undefined : endpointOf(broker, listenerName);
  }

  /**
   * Returns the ID of any unfenced broker, or -1 if there is none. Metadata responses report that broker as the
   * controller, because clients can send controller requests to any broker.
   */
  anyAliveBrokerId(): number {
    for (const broker of this.#image.cluster.brokers.values()) if (!broker.fenced) return broker.id;
    return -1;
  }
}

function endpointOf(broker: BrokerRegistration, listenerName: string): NodeEndpoint | undefined {
  const listener = broker.listeners.get(listenerName);
  if (listener === undefined) return undefined;
  return { nodeId: broker.id, host: listener.host, port: listener.port, rack: broker.rack, isFenced: broker.fenced };
}
