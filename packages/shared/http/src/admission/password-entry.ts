/** A user's password as stored in a user file: either in plain text, or as `SCRYPT:SALT:KEY`. */
import { Buffer } from 'node:buffer';
import { promisify } from 'node:util';
import { ConfigError, crypto } from '@skarab/base';

const SCRYPT = 'SCRYPT';
const KEY_BYTES = 32;
const SALT_BYTES = 16;
/** With these parameters, scrypt takes 16 MiB and about 0.2 s of CPU time. */
const COST = { N: 1 << 14, r: 8, p: 5 };
/** Jetty's formats for stored passwords, which are rejected because they are easy to reverse. */
const REFUSED = /^(MD5|CRYPT|OBF):/;

/** Hashes a password with a random salt, and returns it in the form `SCRYPT:SALT:KEY` for a user file. */
export async function hashPassword(password: string): Promise<string> {
  const salt = crypto().randomBytes(SALT_BYTES);
  return [SCRYPT, salt.toString('base64'), (await derive(password, salt)).toString('base64')].join(':');
}

export class PasswordEntry {
  /**
   * Passwords are compared as HMACs under this random key, so that a comparison takes the same time for all passwords.
   */
  readonly #digestKey = crypto().randomBytes(KEY_BYTES);
  readonly #salt: Buffer;
  /** The key that scrypt derives from the right password, or undefined if the file has the password in plain text. */
  readonly #key: Buffer | undefined;
  /** The HMAC of the right password. For a hashed entry, it is undefined until a client has sent that password. */
  #digest: Buffer | undefined;

  /** @throws ConfigError for a form that is not supported. */
  constructor(user: string, text: string) {
    const refused = REFUSED.exec(text)?.[1];
    if (refused !== undefined)
      throw invalid(user, `in the form ${refused}, which is not safe: replace it by the form ${SCRYPT}`);
    const [form, salt, key] = text.split(':');
    if (form !== SCRYPT || salt === undefined) {
      this.#salt = crypto().randomBytes(SALT_BYTES);
      this.#digest = this.#digestOf(text);
      return;
    }
    this.#salt = Buffer.from(salt, 'base64');
    this.#key = Buffer.from(key ?? '', 'base64');
    if (this.#key.length !== KEY_BYTES) throw invalid(user, `that is malformed: expected ${SCRYPT}:SALT:KEY in Base64`);
  }

  /**
   * Returns true if the password is known to be right without running scrypt. False does not prove that it is wrong.
   */
  knows(password: string): boolean {
    return this.#digest !== undefined && crypto().timingSafeEqual(this.#digest, this.#digestOf(password));
  }

  /**
   * Checks a password with scrypt, off the event loop. It takes the same time for all wrong passwords, even for an
   * entry in plain text.
   */
  async matches(password: string): Promise<boolean> {
    const key = await derive(password, this.#salt);
    if (this.#key === undefined) return this.knows(password);
    if (!crypto().timingSafeEqual(key, this.#key)) return false;
    this.#digest = this.#digestOf(password);
    return true;
  }

  #digestOf(password: string): Buffer {
    return crypto().createHmac('sha256', this.#digestKey).update(password).digest();
  }
}

function derive(password: string, salt: Buffer): Promise<Buffer> {
  return promisify<string, Buffer, number, typeof COST, Buffer>(crypto().scrypt)(password, salt, KEY_BYTES, COST);
}

function invalid(user: string, reason: string): ConfigError {
  const text = `the user ${user} has a password ${reason}`;
  return new ConfigError('authentication.users.file', null, text, text);
}
