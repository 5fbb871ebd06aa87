/** The services that `skarab dev` runs beside the node. Most runs have none, so they are loaded on demand. */
import { type Logger, TransportError } from '@skarab/base';

export interface ServicePorts {
  /** The preferred port of the schema registry; undefined without one. */
  readonly registryPort: number | undefined;
  /** The preferred port of the gateway; undefined without one. */
  readonly gatewayPort: number | undefined;
}

interface Service {
  readonly url: string;
  close(): Promise<void>;
}

export class DevServices {
  readonly #registry: Service | undefined;
  readonly #gateway: Service | undefined;

  private constructor(registry: Service | undefined, gateway: Service | undefined) {
    this.#registry = registry;
    this.#gateway = gateway;
  }

  static async start(
    bootstrapServers: string,
    { registryPort, gatewayPort }: ServicePorts,
    logger: Logger,
  ): Promise<DevServices> {
    if (registryPort === undefined && gatewayPort === undefined) return new DevServices(undefined, undefined);
    const { Kafka } = await import('@skarab/client');
    let registry: Service | undefined;
    if (registryPort !== undefined) {
      const { SchemaRegistryServer } = await import('@skarab/schema-registry');
      const kafka = new Kafka({ bootstrapServers, clientId: 'schema-registry' });
      registry = await startAt(registryPort, (port) => SchemaRegistryServer.start({ kafka, port, logger }));
    }
    if (gatewayPort === undefined) return new DevServices(registry, undefined);
    try {
      const { GatewayServer } = await import('@skarab/gateway');
      const kafka = new Kafka({ bootstrapServers, clientId: 'gateway' });
      const schemaRegistry = registry && { url: registry.url };
      const start = (port: number): Promise<Service> => GatewayServer.start({ kafka, port, logger, schemaRegistry });
      return new DevServices(registry, await startAt(gatewayPort, start));
    } catch (error) {
      await registry?.close();
      throw error;
    }
  }

  get registryUrl(): string | undefined {
    return this.#registry?.url;
  }

  get gatewayUrl(): string | undefined {
    return this.#gateway?.url;
  }

  async close(): Promise<void> {
    await this.#gateway?.close();
    await this.#registry?.close();
  }
}

/** Uses a free port if the preferred one is taken. */
async function startAt(port: number, start: (port: number) => Promise<Service>): Promise<Service> {
  try {
    return await start(port);
  } catch (error) {
    if (!(error instanceof TransportError) || error.code !== 'LISTEN') throw error;
    return start(0);
  }
}
