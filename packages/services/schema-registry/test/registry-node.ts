/** One node as a process: `node registry-node.ts BOOTSTRAP`. Prints its URL once it serves requests. */
import { Kafka } from '@skarab/client';
import { SchemaRegistryServer } from '@skarab/schema-registry';

const [bootstrapServers = 'localhost:9092'] = process.argv.slice(2);
const server = await SchemaRegistryServer.start({ kafka: new Kafka({ bootstrapServers }), port: 0 });
process.stdout.write(`${server.url}\n`);
