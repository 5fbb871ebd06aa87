/**
 * The webhooks of a gateway, as they are written in its file:
 *
 * ```
 * { "incoming": { "github": { "topic": "pushes", "signature": "github", "secret": { "env": "GITHUB_SECRET" } } },
 *   "outgoing": { "billing": { "topic": "orders", "url": "https://billing.example.com/hook", "secret": { "file": "secret.txt" } } } }
 * ```
 */
import { readFileSync } from 'node:fs';
import { ConfigError } from '@skarab/base';
import { SIGNATURES, type SignatureKind } from './webhook-signatures.ts';

/** A webhook that receives signed messages at `POST /v1/webhooks/NAME` and produces each to `topic`. */
export interface IncomingWebhook {
  readonly topic: string;
  /** The sender's signature scheme. `standard` stands for https://www.standardwebhooks.com. */
  readonly signature: SignatureKind;
  readonly secret: string;
}

/** A webhook that posts each record of `topic` to `url`, at least once. */
export interface OutgoingWebhook {
  readonly topic: string;
  readonly url: string;
  /** The secret that signs the messages, as https://www.standardwebhooks.com describes. Default: no signature. */
  readonly secret?: string | undefined;
  /** The format of the request body. Default: json. */
  readonly format?: 'json' | 'cloudevents' | undefined;
  /** Where a new webhook starts reading the topic. Default: latest. */
  readonly from?: 'earliest' | 'latest' | undefined;
  /** How long delivery of a record is retried before the record goes to the dead-letter topic. Default: 86,400,000, a day. */
  readonly retryMs?: number | undefined;
  /** The topic for undeliverable records, which is created if it is missing. Default: `NAME-dead-letters`. */
  readonly deadLetterTopic?: string | undefined;
  /** Whether `url` may resolve to a private or loopback address. Default: false. */
  readonly allowPrivateNetworks?: boolean | undefined;
}

/** The webhooks of a gateway, by name. */
export interface WebhookOptions {
  readonly incoming?: Readonly<Record<string, IncomingWebhook>> | undefined;
  readonly outgoing?: Readonly<Record<string, OutgoingWebhook>> | undefined;
}

type Rules = Readonly<Record<string, (value: unknown) => boolean>>;

const isText = (value: unknown): boolean => typeof value === 'string' && value !== '';
const oneOf =
  (...values: readonly string[]) =>
  (value: unknown): boolean =>
    values.includes(String(value));

const INCOMING: Rules = { topic: isText, signature: oneOf(...SIGNATURES), secret: isText };
const OUTGOING: Rules = {
  topic: isText,
  url: (value) => /^https?:$/.test(URL.parse(String(value))?.protocol ?? ''),
  secret: isText,
  format: oneOf('json', 'cloudevents'),
  from: oneOf('earliest', 'latest'),
  retryMs: (value) => typeof value === 'number' && value >= 0,
  deadLetterTopic: isText,
  allowPrivateNetworks: (value) => typeof value === 'boolean',
};

/** Parses the JSON of a webhooks file. A secret may be a string, `{ "env": NAME }` or `{ "file": PATH }`. Errors: ConfigError. */
export function parseWebhooks(text: string, env: Readonly<Record<string, string | undefined>>): WebhookOptions {
  let root: unknown;
  try {
    root = JSON.parse(text);
  } catch (error) {
    // Report only the position, because the parser's message may quote the text and its secrets.
    const [place = ''] = / \(line \d+ column \d+\)$/.exec((error as Error).message) ?? [];
    throw invalid('webhooks', `is not valid JSON${place}`);
  }
  const { incoming = {}, outgoing = {}, ...others } = fieldsOf('webhooks', root);
  const [other] = Object.keys(others);
  if (other !== undefined) throw invalid(`webhooks.${other}`, 'must be incoming or outgoing');
  return {
    incoming: section<IncomingWebhook>('incoming', incoming, INCOMING, ['topic', 'signature', 'secret'], env),
    outgoing: section<OutgoingWebhook>('outgoing', outgoing, OUTGOING, ['topic', 'url'], env),
  };
}

function section<Webhook>(
  name: string,
  value: unknown,
  rules: Rules,
  required: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Record<string, Webhook> {
  const webhooks = Object.entries(fieldsOf(name, value)).map(([id, one]) => {
    const path = `${name}.${id}`;
    if (!/^[\w.-]+$/.test(id)) throw invalid(path, 'must have a name of letters, digits, - and _');
    const fields: Record<string, unknown> = { ...fieldsOf(path, one) };
    if (fields['secret'] !== undefined) fields['secret'] = secretOf(`${path}.secret`, fields['secret'], env);
    for (const field of [...required, ...Object.keys(fields)])
      if (rules[field]?.(fields[field]) !== true)
        throw invalid(`${path}.${field}`, rules[field] ? 'is missing or invalid' : 'is unknown');
    return [id, fields as Webhook] as const;
  });
  return Object.fromEntries(webhooks);
}

function secretOf(path: string, value: unknown, env: Readonly<Record<string, string | undefined>>): unknown {
  if (typeof value === 'string') return value;
  const { env: name, file } = fieldsOf(path, value);
  if (typeof name === 'string') return env[name];
  if (typeof file !== 'string') return undefined;
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (error) {
    throw invalid(path, `cannot be read: ${(error as Error).message}`);
  }
}

function fieldsOf(path: string, value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Record<string, unknown>;
  throw invalid(path, 'must be an object');
}

function invalid(path: string, reason: string): ConfigError {
  return new ConfigError(path, null, reason, `${path} ${reason}`);
}
