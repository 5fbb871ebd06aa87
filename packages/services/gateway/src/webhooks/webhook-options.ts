/**
 * The webhooks of a gateway, as they are written in its file:
 *
 * ```
 * { "incoming": { "github": { "topic": "pushes", "signature": "github", "secret": { "env": "GITHUB_SECRET" } } },
 *   "outgoing": { "billing": { "topic": "orders", "url": "https://billing.example.com/hook", "secret": { "file": "secret.txt" } } } }
 * ```
 */
import { readFileSync } from 'node:fs';
import { ConfigError, messageOf } from '@skarab/base';
import type { OptionsOf, SettingTable } from '@skarab/config/settings';
import { incomingSettings, outgoingSettings } from './webhook-settings.ts';

/** Makes the options `Names` required. */
type WithRequired<Options, Names extends keyof Options> = Options & {
  readonly [Name in keyof Pick<Options, Names>]-?: NonNullable<Options[Name]>;
};

/** A webhook that receives signed messages at `POST /v1/webhooks/NAME` and produces each to `topic`. */
export type IncomingWebhook = WithRequired<OptionsOf<typeof incomingSettings>, 'topic' | 'signature' | 'secret'>;

/** A webhook that posts each record of `topic` to `url`, at least once. */
export type OutgoingWebhook = WithRequired<OptionsOf<typeof outgoingSettings>, 'topic' | 'url'>;

/** The webhooks of a gateway, by name. */
export interface WebhookOptions {
  /** The webhooks that receive messages. Each name becomes a part of the path, `/v1/webhooks/NAME`. */
  readonly incoming?: Readonly<Record<string, IncomingWebhook>> | undefined;
  /** The webhooks that send records. Each name becomes a part of the consumer group's name, `webhook-NAME`. */
  readonly outgoing?: Readonly<Record<string, OutgoingWebhook>> | undefined;
}

/**
 * Parses the JSON of a webhooks file. A secret may be a string, `{ "env": NAME }` or `{ "file": PATH }`.
 *
 * @throws ConfigError
 */
export function parseWebhooks(text: string, env: Readonly<Record<string, string | undefined>>): WebhookOptions {
  let root: unknown;
  try {
    root = JSON.parse(text);
  } catch (error) {
    // Report only the position, because the parser's message may quote the text and its secrets.
    const [place = ''] = / \(line \d+ column \d+\)$/.exec(messageOf(error)) ?? [];
    throw invalid('webhooks', `is not valid JSON${place}`);
  }
  const { incoming = {}, outgoing = {}, ...others } = requireObject('webhooks', root);
  const [other] = Object.keys(others);
  if (other !== undefined) throw invalid(`webhooks.${other}`, 'must be incoming or outgoing');
  return {
    incoming: section<IncomingWebhook>('incoming', incoming, incomingSettings, ['topic', 'signature', 'secret'], env),
    outgoing: section<OutgoingWebhook>('outgoing', outgoing, outgoingSettings, ['topic', 'url'], env),
  };
}

function section<Webhook>(
  name: string,
  value: unknown,
  table: SettingTable,
  required: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Record<string, Webhook> {
  const webhooks = Object.entries(requireObject(name, value)).map(([id, one]) => {
    const path = `${name}.${id}`;
    if (!/^[\w.-]+$/.test(id)) throw invalid(path, 'must have a name of letters, digits, - and _');
    const fields: Record<string, unknown> = { ...requireObject(path, one) };
    if (fields['secret'] !== undefined) fields['secret'] = resolveSecret(`${path}.secret`, fields['secret'], env);
    for (const field of [...required, ...Object.keys(fields)]) {
      if (!Object.hasOwn(table, field)) throw invalid(`${path}.${field}`, 'is unknown');
      const { accepts, values } = table[field]!;
      if (!accepts(fields[field])) throw invalid(`${path}.${field}`, `is missing or invalid: it must be ${values}`);
    }
    return [id, fields as Webhook] as const;
  });
  return Object.fromEntries(webhooks);
}

function resolveSecret(path: string, value: unknown, env: Readonly<Record<string, string | undefined>>): unknown {
  if (typeof value === 'string') return value;
  const { env: name, file } = requireObject(path, value);
  if (typeof name === 'string') return env[name];
  if (typeof file !== 'string') return undefined;
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (error) {
    throw invalid(path, `cannot be read: ${messageOf(error)}`);
  }
}

function requireObject(path: string, value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Record<string, unknown>;
  throw invalid(path, 'must be an object');
}

function invalid(path: string, reason: string): ConfigError {
  return new ConfigError(path, null, reason, `${path} ${reason}`);
}
