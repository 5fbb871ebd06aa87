/** Receives incoming webhooks and sends outgoing ones, as configured in `WebhookOptions`. */

import { ANONYMOUS_CALLER, HttpError } from '@skarab/http';
import * as v from 'valibot';
import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import type { KeyedWrites } from '../idempotency/keyed-writes.ts';
import { WRITTEN_RECORD } from '../records/record-to-write.ts';
import { StreamRecords } from '../records/stream-record.ts';
import { kafkaRoutes } from '../requests/kafka-route.ts';
import { OutgoingWebhookSender } from './outgoing-webhook.ts';
import type { WebhookOptions } from './webhook-options.ts';
import { checkSignature, checkSignatureHeaders } from './webhook-signatures.ts';

/** The HTTP headers of an incoming message that are stored as headers of its record. */
const KEPT_HEADERS = ['content-type', 'x-github-event'];
/** The route needs no HTTP authentication, because the signature authenticates the sender. */
const RECEIVE = { isPublic: true, body: v.unknown(), bodyTypes: ['*/*'], returns: WRITTEN_RECORD };

export function webhooks(context: GatewayContext, keyedWrites: KeyedWrites, options: WebhookOptions): Feature {
  const { clients, clock, random, logger, metrics, topicSchemas } = context;
  const incoming = new Map(Object.entries(options.incoming ?? {}));
  const records = new StreamRecords(topicSchemas);
  const { kafka } = clients.of(ANONYMOUS_CALLER);
  const senders = Object.entries(options.outgoing ?? {}).map(
    ([name, webhook]) => new OutgoingWebhookSender({ name, webhook, kafka, records, clock, random, logger, metrics }),
  );
  const route = kafkaRoutes(clock);

  const receive = route('POST /webhooks/:name', 'Receives a signed message', RECEIVE, async (request) => {
    const { params, headers } = request;
    const webhook = incoming.get(params['name']!);
    if (webhook === undefined) throw new HttpError(404, `there is no webhook ${params['name']}`);

    const { topic, signature, secret } = webhook;
    checkSignatureHeaders(signature, headers, clock.nowMs());
    const value = await request.bytes();
    const id = checkSignature(signature, { headers, body: value, secret, nowMs: clock.nowMs() });
    const kept = KEPT_HEADERS.flatMap((name) => (headers[name] === undefined ? [] : [[name, String(headers[name])]]));

    // No permission check is needed, because the signature has authorized the sender. Only the value is serialized. The
    // key is always the message's ID, even if the topic has a key schema.
    const [encoded] = (await topicSchemas?.encode(topic, [{ value }], async () => {})) ?? [];
    const { records: written } = await keyedWrites.write({
      caller: ANONYMOUS_CALLER,
      topic,
      idempotencyKey: `webhook ${params['name']} ${id}`,
      // Use only the message ID as the request's fingerprint, because a sender may change details of a message when it
      // retries.
      request: id,
      records: [{ key: id, value: encoded?.value ?? value, headers: kept as [string, string][] }],
    });
    return written[0]!;
  });

  return {
    routes: [receive],
    close: async () => {
      await Promise.all(senders.map((sender) => sender.close()));
    },
  };
}
