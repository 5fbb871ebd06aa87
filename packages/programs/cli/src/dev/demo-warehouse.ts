/** The demo's warehouse: an HTTP endpoint, and the sink connector that sends it the shop's orders. */
import { once } from 'node:events';
import { silentLogger } from '@skarab/base';
import { HttpServer, text } from '@skarab/http';

const PLUGIN = 'io.aiven.kafka.connect.http.HttpSinkConnector';
const STRINGS = 'org.apache.kafka.connect.storage.StringConverter';
/** The warehouse rejects one request in so many. The same order passes later, so a redrive of the DLQ succeeds. */
const REJECTED_EVERY = 250;

async function put(url: string, body: object): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(url, { method: 'PUT', headers, body: JSON.stringify(body) });
  const reason = await response.text();
  if (!response.ok) throw new Error(`Connect has rejected PUT ${url}: ${reason}`);
}

/**
 * Runs until `signal` is aborted, and then deletes the connector, whose endpoint is gone.
 *
 * @throws Error if Connect rejects the connector.
 */
export async function connectWarehouse(
  connectUrl: string,
  topic: string,
  deadLetters: string,
  signal: AbortSignal,
): Promise<void> {
  let count = 0;
  const handle = () => (++count % REJECTED_EVERY === 0 ? text(422, 'The product is out of stock') : text(200, ''));
  const routes = [{ method: 'POST', path: '/orders', handle }];
  const server = new HttpServer({ host: '127.0.0.1', port: 0, routes, logger: silentLogger });
  await server.start();

  const url = `${connectUrl}/connectors/warehouse`;
  const config = {
    'connector.class': PLUGIN,
    topics: topic,
    'http.url': `http://127.0.0.1:${server.port}/orders`,
    'key.converter': STRINGS,
    'value.converter': STRINGS,
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': deadLetters,
    'errors.deadletterqueue.context.headers.enable': 'true',
  };

  try {
    // The rejected orders are on purpose, and should not fill the terminal with warnings.
    await put(`${connectUrl}/admin/loggers/${PLUGIN}`, { level: 'ERROR' });
    await put(`${url}/config`, config);
    if (!signal.aborted) await once(signal, 'abort');
    await fetch(url, { method: 'DELETE' });
  } finally {
    await server.stop(0);
  }
}
