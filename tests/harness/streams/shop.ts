/** A small streams application with a store and a global table, for tests that look at its group. */
import { Kafka, text } from '@skarab/client';
import { type Streams, startStreams, Topology, topic } from '@skarab/streams';

/** The broker configuration that makes coordinators ask for topology descriptions. */
export const KEEPS_DESCRIPTIONS = {
  'group.streams.topology.description.plugin.class':
    'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin',
};

/** Starts a member of the group `shop`. The topics `orders`, `rates` and `totals` must exist. */
export function startShop(bootstrapServers: string): Promise<Streams> {
  const texts = (name: string) => topic(name, { key: text, value: text });
  const app = new Topology();
  app.stream(texts('orders')).groupByKey().count({ name: 'counts' }).toStream().mapValues(String).to(texts('totals'));
  app.globalTable(texts('rates'), { name: 'rates' });
  return startStreams(new Kafka({ bootstrapServers }), app, { applicationId: 'shop', engine: 'memory' });
}
