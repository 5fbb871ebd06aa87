/** One broker with a schema registry and a gateway, for all tests of the REST Proxy. */
import { after } from 'node:test';
import { Kafka } from '@skarab/client';
import { GatewayServer } from '@skarab/gateway';
import { startBroker } from '@skarab/testing';

export const broker = await startBroker({
  schemaRegistry: true,
  config: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
    // Some records of the script are from 2019.
    'log.retention.ms': '-1',
    // The topics of a pattern arrive with a later heartbeat.
    'group.consumer.heartbeat.interval.ms': '50',
    'group.consumer.min.heartbeat.interval.ms': '50',
    'group.consumer.assignment.interval.ms': '0',
  },
});

export const gateway = await GatewayServer.start({
  // A seek waits for the fetch that is in flight.
  kafka: Kafka.fromProperties(
    new Map([
      ['bootstrap.servers', broker.bootstrapServers],
      ['fetch.max.wait.ms', '20'],
    ]),
  ),
  schemaRegistry: { url: broker.schemaRegistryUrl },
  port: 0,
});

after(async () => {
  await gateway.close();
  await broker.close();
});
