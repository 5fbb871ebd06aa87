/**
 * The loads of the gateway benchmark. Each writes records of 100 bytes, either through a gateway or, for comparison,
 * with the Kafka protocol.
 */
import { Kafka } from '@skarab/client';
import { HttpConnection } from './http-connection.ts';

export interface LoadTarget {
  readonly bootstrap: string;
  /** The URL of the gateway. */
  readonly url: URL;
  readonly clusterId: string;
  readonly topic: string;
}

/** One of several clients, each of which has one request in flight. */
export interface LoadClient {
  /** Resolves when the records are acknowledged. */
  write(): Promise<unknown>;
  close(): unknown;
}

export interface GatewayLoad {
  readonly name: string;
  /** The number of records in each write. */
  readonly records: number;
  /** True if the load uses Kafka's protocol instead of a gateway. */
  readonly isDirect?: boolean;
  open(target: LoadTarget, clients: number): Promise<readonly LoadClient[]>;
}

const VALUE = 'x'.repeat(98);
const JSON_VALUE = JSON.stringify(VALUE);

function request({ url }: LoadTarget, path: string, headers: readonly string[], body = ''): Buffer {
  return Buffer.from([`POST ${path} HTTP/1.1`, `host: ${url.host}`, ...headers, '', body].join('\r\n'));
}

function requests(path: (topic: string) => string, type: string, body: string): GatewayLoad['open'] {
  return async (target, clients) => {
    const headers = [`content-type: ${type}`, `content-length: ${body.length}`];
    const ready = request(target, path(target.topic), headers, body);
    const open = async (): Promise<LoadClient> => {
      const connection = await HttpConnection.open(target.url);
      return { write: () => connection.exchange(ready), close: () => connection.close() };
    };
    return Promise.all(Array.from({ length: clients }, open));
  };
}

function version2(records: number): GatewayLoad['open'] {
  const body = `{"records":[${Array(records).fill(`{"value":${JSON_VALUE}}`).join(',')}]}`;
  return requests((topic) => `/topics/${topic}`, 'application/vnd.kafka.json.v2+json', body);
}

async function version3(target: LoadTarget, clients: number): Promise<LoadClient[]> {
  const path = `/v3/clusters/${target.clusterId}/topics/${target.topic}/records`;
  const head = request(target, path, ['content-type: application/json', 'transfer-encoding: chunked']);
  const record = `{"value":{"type":"JSON","data":${JSON_VALUE}}}`;
  const part = Buffer.from(`${record.length.toString(16)}\r\n${record}\r\n`);
  const open = async (): Promise<LoadClient> => {
    const connection = await HttpConnection.open(target.url);
    await connection.exchangePart(Buffer.concat([head, part]));
    return { write: () => connection.exchangePart(part), close: () => connection.close() };
  };
  return Promise.all(Array.from({ length: clients }, open));
}

async function kafkaProtocol({ bootstrap, topic }: LoadTarget, clients: number): Promise<LoadClient[]> {
  const producer = new Kafka({ bootstrapServers: bootstrap }).producer();
  const write = (): Promise<unknown> => producer.send({ topic, value: JSON_VALUE });
  return Array.from({ length: clients }, () => ({ write, close: () => producer.close() }));
}

/** The loads for API v2 of Confluent's REST Proxy, which other proxies implement too. */
export const version2Loads: readonly GatewayLoad[] = [
  { name: 'version 2', records: 1, open: version2(1) },
  { name: 'version 2, lists of 100', records: 100, open: version2(100) },
];

export const gatewayLoads: readonly GatewayLoad[] = [
  { name: "Kafka's protocol", records: 1, isDirect: true, open: kafkaProtocol },
  {
    name: 'POST /v1/…/records',
    records: 1,
    open: requests((topic) => `/v1/topics/${topic}/records`, 'application/octet-stream', JSON_VALUE),
  },
  ...version2Loads,
  { name: 'version 3, one stream per client', records: 1, open: version3 },
];
