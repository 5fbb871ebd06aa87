/**
 * Checks that a caller may write to a topic before the gateway uses the schema registry on the caller's behalf. The
 * gateway uses its own credentials at the registry, so only this check keeps callers from registering and reading the
 * schemas of other topics.
 */
import { type Admin, AdminError } from '@skarab/client';
import { RestError } from './rest-error.ts';

/** Matches the key or value subject of a topic, in any context, and captures the topic. */
const TOPIC_SUBJECT = /^(?::[^:]*:)?([\w.-]+)-(?:key|value)$/;

/** Checks a caller's permission to write. It caches the results, so create one instance for each request. */
export class WritePermission {
  readonly #admin: () => Admin;
  readonly #topic: string;
  /** Topics that the caller was allowed to write to. */
  readonly #allowed = new Set<string>();
  /** The last two registrations that were allowed, as subject and schema: usually one for keys and one for values. */
  #registered: readonly string[] = [];

  constructor(admin: () => Admin, topic: string) {
    this.#admin = admin;
    this.#topic = topic;
  }

  /**
   * @throws RestError 40301 if the caller may not write to the topic.
   * @throws AdminError
   */
  checkTopic(): Promise<void> {
    return this.#check(this.#topic);
  }

  /**
   * Checks the topic. If `newSchema` will be registered in the subject of another topic, it checks that topic too.
   *
   * @throws the same errors as `checkTopic`.
   */
  async checkSubject(subject: string, newSchema: string | undefined): Promise<void> {
    const registration = newSchema === undefined ? undefined : `${subject} ${newSchema}`;
    const isNew = registration !== undefined && !this.#registered.includes(registration);
    // Check again for each new schema, because a long stream of records can outlast the permission.
    if (isNew && this.#registered.length > 0) this.#allowed.clear();
    await this.checkTopic();
    if (!isNew) return;
    await this.#check(TOPIC_SUBJECT.exec(subject)?.[1] ?? this.#topic);
    this.#registered = [registration, ...this.#registered.slice(0, 1)];
  }

  async #check(topic: string): Promise<void> {
    if (this.#allowed.has(topic)) return;
    if (!(await mayWrite(this.#admin(), topic)))
      throw new RestError(40301, `Not authorized to access topics: [${topic}]`);
    this.#allowed.add(topic);
  }
}

/**
 * Whether the caller may write to the topic. Kafka reports no permissions for a missing topic. Producing would create
 * the topic, so in that case it checks the permission to create it.
 */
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
    // Kafka reports that a topic already exists only to callers who may create it.
    if (hasCode(error, 'TOPIC_ALREADY_EXISTS')) return true;
    if (hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) return false;
    throw error;
  }
}

const hasCode = (error: unknown, code: string): boolean => error instanceof AdminError && error.code === code;
