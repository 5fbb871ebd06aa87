/** Adapts one JVM Kafka broker to `AnyBroker`, and to `FaultyBroker` by putting a proxy in front of it. */
import { Kafka } from '@skarab/client';
import type { BrokerProcess, KafkaJvm } from '../kafka-jvm/jvm.ts';
import { type AnyBroker, type FaultyBroker, LISTENERS, newBrokerConfig } from './any-broker.ts';
import type { Outages, RequestFaults } from './any-faults.ts';
import { JvmKafka } from './jvm-kafka.ts';
import { FaultProxy } from './proxy/fault-proxy.ts';

/** What another process needs to use the broker. */
export type JvmAccess = Pick<BrokerProcess, 'port' | 'listenerPorts'> & { readonly ca: string };

/** Resolves once the coordinators of groups and transactions have loaded. */
export async function startJvmBroker(jvm: KafkaJvm, onEnd: (stop: () => Promise<void>) => void): Promise<JvmAccess> {
  const { config, ca } = newBrokerConfig();
  const broker = await jvm.startBroker({ properties: config, listeners: LISTENERS });
  onEnd(() => broker.kill());
  const { bootstrapServers, port, listenerPorts } = broker;
  await using admin = new Kafka({ bootstrapServers }).admin();
  await Promise.all([admin.listGroupOffsets('first'), admin.fenceProducers('first')]);
  return { port, listenerPorts, ca };
}

export class JvmBroker extends JvmKafka implements AnyBroker {
  readonly bootstrapServers: string;
  readonly port: number;
  readonly #listenerPorts: JvmAccess['listenerPorts'];

  /** `forClients` has the ports that the clients of the test use. */
  constructor(direct: JvmAccess, forClients = direct) {
    super(`127.0.0.1:${direct.port}`);
    this.bootstrapServers = `127.0.0.1:${forClients.port}`;
    this.port = forClients.port;
    this.#listenerPorts = forClients.listenerPorts;
  }

  addressOf(listener: keyof typeof LISTENERS): string {
    return `${LISTENERS[listener].advertisedHost}:${this.#listenerPorts[listener]}`;
  }
}

export class FaultyJvmBroker extends JvmBroker implements FaultyBroker, AsyncDisposable {
  readonly faults: RequestFaults;
  readonly network: Outages;
  readonly #proxy: FaultProxy;

  private constructor(access: JvmAccess, proxy: FaultProxy) {
    const listenerPorts = { ...access.listenerPorts, LOGIN: proxy.portFor(access.listenerPorts['LOGIN']!) };
    super(access, { ...access, port: proxy.portFor(access.port), listenerPorts });
    this.faults = proxy.faults;
    this.network = proxy.network;
    this.#proxy = proxy;
  }

  static async open(access: JvmAccess): Promise<FaultyJvmBroker> {
    const targets = [access.port, access.listenerPorts['LOGIN']!].map((port) => ({ brokerId: 1, port }));
    return new FaultyJvmBroker(access, await FaultProxy.start(targets));
  }

  dropConnections(): void {
    this.#proxy.dropConnections();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#proxy[Symbol.asyncDispose]();
  }
}
