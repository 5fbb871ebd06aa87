/**
 * Encrypts the literal secrets in the records of the config topic, with AES-256-GCM. The rest of the worker sees them
 * only in cleartext.
 *
 * A value is authenticated together with the key of its record and the name of its setting, so that it cannot be moved
 * to another connector or setting.
 */
import { Buffer } from 'node:buffer';
import { crypto, type Logger, type Random } from '@skarab/base';
import type { Properties } from '@skarab/connector';
import type { StringRecord } from '../core/config-records.ts';
import { type ConnectorState, parseFields, requireProperties } from '../core/config-state.ts';
import type { LiteralSecrets } from '../core/literal-secrets.ts';
import { ENCRYPTED } from '../core/secrets.ts';

const ALGORITHM = 'aes-256-gcm';
const IV_SIZE = 12;
const TAG_SIZE = 16;

export class ConfigCipher {
  readonly #keys: readonly Buffer[];
  readonly #secrets: LiteralSecrets;
  readonly #random: Random;
  /** The keys of the config topic records whose latest value was encrypted. */
  readonly #encrypted = new Set<string>();
  /** The record keys for which the cleartext warning has already been logged. */
  readonly #warned = new Set<string>();

  /** `keys[0]` is used for encryption. Decryption tries all of `keys`, which allows key rotation. */
  constructor(keys: readonly string[], secrets: LiteralSecrets, random: Random) {
    this.#keys = keys.map((key) => crypto().createHash('sha256').update(key).digest());
    this.#secrets = secrets;
    this.#random = random;
  }

  /**
   * Encrypts the literal secrets in a connector or task record. `config` is the connector's configuration. Without a
   * key, the record is returned unchanged.
   */
  encrypt([key, value]: StringRecord, config: Properties): StringRecord {
    if (this.#keys.length === 0 || value === null) return [key, value];
    const properties = { ...requireProperties(parseFields(value)) };
    for (const name of this.#secrets.namesIn(config, properties)) {
      const iv = this.#random.bytes(IV_SIZE);
      const cipher = crypto().createCipheriv(ALGORITHM, this.#keys[0]!, iv).setAAD(associatedDataOf(key, name));
      const bytes = Buffer.concat([iv, cipher.update(properties[name]!), cipher.final(), cipher.getAuthTag()]);
      properties[name] = `${ENCRYPTED}${bytes.toString('base64')}}`;
    }
    return [key, JSON.stringify({ properties })];
  }

  /**
   * Decrypts a config topic record. A value that no key can decrypt stays encrypted, so only its own connector fails.
   *
   * @throws CorruptDataError
   */
  decrypt(key: string, value: string | null): string | null {
    this.#encrypted.delete(key);
    if (value === null) this.#warned.delete(key);
    if (value?.includes(ENCRYPTED) !== true || !/^(connector|task)-/.test(key)) return value;
    this.#encrypted.add(key);
    const entries = Object.entries(requireProperties(parseFields(value))).map(([name, text]) => [
      name,
      (text.startsWith(ENCRYPTED) && this.#open(text, associatedDataOf(key, name))) || text,
    ]);
    return JSON.stringify({ properties: Object.fromEntries(entries) });
  }

  /**
   * Warns once per connector whose secrets are stored in cleartext, where anyone who can read the config topic sees
   * them.
   */
  warnIfReadable({ name, config }: ConnectorState, logger: Logger): void {
    const key = `connector-${name}`;
    const settings = this.#encrypted.has(key) || this.#warned.has(key) ? [] : this.#secrets.namesIn(config);
    if (settings.length === 0) return;
    this.#warned.add(key);
    logger.warn(
      { connector: name, settings },
      'the config topic has secrets in cleartext: use placeholders of config.providers, or give all workers a connector.secrets.key; then change the secrets',
    );
  }

  #open(text: string, associatedData: Buffer): string | undefined {
    const bytes = Buffer.from(text.slice(ENCRYPTED.length, -1), 'base64');
    for (const key of this.#keys)
      try {
        const decipher = crypto().createDecipheriv(ALGORITHM, key, bytes.subarray(0, IV_SIZE), {
          authTagLength: TAG_SIZE,
        });
        decipher.setAAD(associatedData).setAuthTag(bytes.subarray(-TAG_SIZE));
        return Buffer.concat([decipher.update(bytes.subarray(IV_SIZE, -TAG_SIZE)), decipher.final()]).toString();
      } catch {}
    return undefined;
  }
}

const associatedDataOf = (key: string, setting: string): Buffer => Buffer.from(JSON.stringify([key, setting]));
