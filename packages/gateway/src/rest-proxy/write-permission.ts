/**
 * Checks that a caller may write to a topic before the gateway uses the schema registry for it. The gateway has a login of its own there, so only this
 * check keeps callers from registering and reading schemas that are none of their business.
 */
import { type Admin, AdminError } from '@skarab/client';
import { RestError } from './rest-error.ts';

/** The subjects of a topic, in any context. */
const OF_TOPIC = /^(?::[^:]*:)?([\w.-]+)-(?:key|value)$/;

/** Belongs to one request. */
export class WritePermission {
  readonly #admin: () => Admin;
  readonly #topic: string;
  /** Topics that the caller was allowed to write to. */
  readonly #allowed = new Set<string>();
  /** The subjects and schemas that were last allowed to be registered: usually one for keys and one for values. */
  #registered: readonly string[] = [];

  constructor(admin: () => Admin, topic: string) {
    this.#admin = admin;
    this.#topic = topic;
  }

  /** Errors: RestError 40301; AdminError. */
  checkTopic(): Promise<void> {
    return this.#check(this.#topic);
  }

  /** A request can name the subject of another topic. `newSchema` is the schema that will be registered, if any. Errors: as of `checkTopic`. */
  async checkSubject(subject: string, newSchema: string | undefined): Promise<void> {
    const registration = newSchema === undefined ? undefined : `${subject} ${newSchema}`;
    const isNew = registration !== undefined && !this.#registered.includes(registration);
    // A stream of records can outlast the permission.
    if (isNew && this.#registered.length > 0) this.#allowed.clear();
    await this.checkTopic();
    if (!isNew) return;
    await this.#check(OF_TOPIC.exec(subject)?.[1] ?? this.#topic);
    this.#registered = [registration, ...this.#registered.slice(0, 1)];
  }

  async #check(topic: string): Promise<void> {
    if (this.#allowed.has(topic)) return;
    if (!(await mayWrite(this.#admin(), topic)))
      throw new RestError(40301, `Not authorized to access topics: [${topic}]`);
    this.#allowed.add(topic);
  }
}

/** Kafka does not tell who may write to a missing topic. The write would create it, so the permission for that decides. */
async function mayWrite(admin: Admin, topic: string): Promise<boolean> {
  try {
    const { authorizedOperations } = await admin.describeTopics(topic, { includeAuthorizedOperations: true });
    return authorizedOperations?.includes('WRITE') === true;
  } catch (error) {
    if (hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) return false;
    if (!hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
  }
  try {
    await admin.createTopics({ name: topic }, { validateOnly: true });
    return true;
  } catch (error) {
    // Kafka reports that a topic exists only to those who may create it.
    if (hasCode(error, 'TOPIC_ALREADY_EXISTS')) return true;
    if (hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) return false;
    throw error;
  }
}

const hasCode = (error: unknown, code: string): boolean => error instanceof AdminError && error.code === code;
