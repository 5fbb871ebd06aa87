/**
 * One node of a schema registry: serves the REST API. Every node responds to reads; the leader makes the changes, and
 * other nodes forward them.
 */

import { finishInTurns, KafkaError, type Steps } from '@skarab/base';
import { type OptionsOf, resolveSettings } from '@skarab/config/settings';
import { HttpError, type HttpRequest, type HttpResponse, type Route, text } from '@skarab/http';
import {
  LostRecordsError,
  Service,
  type ServiceContext,
  type ServiceLogic,
  type ServiceOptions,
} from '@skarab/service';
import { ApiCall } from '../core/api/api-call.ts';
import { acceptedType, DEFAULT_CONTENT_TYPE } from '../core/api/content-type.ts';
import { type Endpoint, RawText, toSteps } from '../core/api/endpoint.ts';
import { endpoints } from '../core/api/endpoints.ts';
import { checkAccess, fullAccess } from '../core/api/subject-access.ts';
import type { RegistryDecision } from '../core/registry-decision.ts';
import { RestError } from '../core/rest-error.ts';
import type { RegistryDependencies } from '../core/schema-lookup.ts';
import { schemaRegistryService } from '../definition.ts';
import { registrySettings } from '../registry-settings.ts';
import type { AccessRules } from './access-rules.ts';
import { descriptionRoute } from './description-route.ts';
import { forward, isForwarded, isLeaderLost, isUnsent } from './forwarding.ts';
import { optionsRoutes } from './options-routes.ts';
import { forPythonClient } from './python-client.ts';
import { RegistryMetrics } from './registry-metrics.ts';
import { RegistryNode, type RegistryNodeOptions } from './registry-node.ts';
import type { SchemaLog } from './schema-log.ts';

/** The options of `SchemaRegistryServer.start`. */
export interface SchemaRegistryOptions extends ServiceOptions, OptionsOf<typeof registrySettings> {
  /** Which operations each caller may perform on which subjects. Default: every caller may do everything. */
  readonly accessRules?: AccessRules | undefined;
}

/** How long a change waits for a leader to be elected, such as after a start or a crash. */
const CHANGE_TIMEOUT_MS = 20_000;
const RETRY_DELAY_MS = 500;
const ITEMS_PER_PIECE = 500;
/** Confluent's messages for HTTP errors that occur before an endpoint runs, by status. */
const HTTP_MESSAGES: Readonly<Record<number, string>> = {
  401: 'Unauthorized',
  404: 'HTTP 404 Not Found',
  405: 'HTTP 405 Method Not Allowed',
  406: 'HTTP 406 Not Acceptable',
  415: 'HTTP 415 Unsupported Media Type',
};
const ACCEPTED_TYPES = /^application\/(json|octet-stream|vnd\.schemaregistry(\.v1)?\+json)\b/i;

/**
 * One node of a schema registry with Confluent's REST API. Nodes with the same `topic` and `groupId` form one registry.
 *
 * @example
 * await using registry = await SchemaRegistryServer.start({ kafka: new Kafka({ bootstrapServers: 'localhost:9092' }) });
 * console.log(registry.url); // http://127.0.0.1:8081
 */
export class SchemaRegistryServer extends Service {
  /**
   * Starts a node, by default on port 8081, and resolves when it has read all schemas and serves them. `failed` rejects
   * if it cannot read its topic any more.
   *
   * @throws ConfigError
   * @throws ClientError
   * @throws StateError
   * @throws TransportError LISTEN.
   */
  static async start(options: SchemaRegistryOptions): Promise<SchemaRegistryServer> {
    const ownOptions = [...Object.keys(registrySettings), 'accessRules'];
    const createLogic = (context: ServiceContext): ServiceLogic => new RegistryLogic(options, context);
    return new SchemaRegistryServer(schemaRegistryService, options, ownOptions, createLogic).open();
  }
}

class RegistryLogic implements ServiceLogic {
  readonly api: ServiceLogic['api'];
  readonly #options: SchemaRegistryOptions;
  readonly #context: ServiceContext;
  readonly #metrics: RegistryMetrics;
  /** The current node; it is set once the service listens. `#run` replaces it if the topic has lost records. */
  #node!: Promise<RegistryNode>;
  #reasonNotReady: string | undefined = 'the schemas have not been read yet';
  #isClosed = false;

  constructor(options: SchemaRegistryOptions, context: ServiceContext) {
    this.#options = options;
    this.#context = context;
    this.#metrics = new RegistryMetrics(context.metrics);
    this.api = {
      renderError,
      routes: [
        ...endpoints.map((endpoint): Route => {
          return { ...endpoint, handle: (request) => this.#handle(endpoint, request) };
        }),
        ...optionsRoutes(endpoints),
        descriptionRoute(endpoints),
      ],
    };
  }

  async open(): Promise<void> {
    const { clock, logger, address, fail } = this.#context;
    const { isEligible, ...settings } = resolveSettings(registrySettings, this.#options);
    const options = { ...settings, kafka: this.#options.kafka, identity: { ...address(), isEligible }, clock, logger };
    this.#node = RegistryNode.open(options);
    this.#run(options).catch(fail);
    await this.#node;
  }

  reasonNotReady(): string | undefined {
    return this.#reasonNotReady;
  }

  /** Leaves the group, so that another node can lead. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const node = await this.#node?.catch(() => undefined);
    await node?.close();
  }

  async #run(options: RegistryNodeOptions): Promise<never> {
    for (;;) {
      const node = await this.#node;
      this.#reasonNotReady = undefined;
      this.#metrics.node = node;
      const error: unknown = await node.log.failed.catch((reason: unknown) => reason);
      if (this.#isClosed || !(error instanceof LostRecordsError)) throw error;
      this.#reasonNotReady = error.message;
      this.#context.logger.error({ error }, 'reading all schemas again');
      this.#node = node.close().then(() => RegistryNode.open(options, node));
    }
  }

  /**
   * Code path: registration, step 1 — checks the content types and parses the body of
   * `POST /subjects/SUBJECT/versions`.
   */
  async #handle(endpoint: Endpoint, request: HttpRequest): Promise<HttpResponse> {
    const hasBody = request.method === 'POST' || request.method === 'PUT';
    if (acceptedType(request.headers.accept) === undefined) throw new HttpError(406, '');
    if (hasBody && !hasAcceptedType(request)) throw new HttpError(415, '');
    const body = hasBody && !isEmpty(request) ? await request.json() : undefined;
    try {
      return forPythonClient(endpoint, request, await this.#respond(await this.#node, endpoint, request, body));
    } catch (error) {
      const { status, errorCode, message } = this.#restError(error);
      return respond(request, status, { error_code: errorCode, message });
    }
  }

  /**
   * Code path: registration, step 2 — checks the caller's access. If the subject already has the schema, any node
   * responds at once.
   */
  async #respond(node: RegistryNode, endpoint: Endpoint, request: HttpRequest, body: unknown): Promise<HttpResponse> {
    const { dependencies } = node;
    const { read, known, write } = endpoint;
    const access = this.#options.accessRules?.accessOf(request.caller) ?? fullAccess;
    const call = new ApiCall(
      endpoint,
      { params: request.params, query: request.query, body },
      dependencies.state,
      access,
    );

    // Check access again before each action, because the subject may have become an alias while the request waited.
    const permitted = async <Result>(
      act: (dependencies: RegistryDependencies, call: ApiCall) => Result | Steps<Result>,
    ) => {
      checkAccess(endpoint, call);
      return finishInTurns(toSteps(act(dependencies, call)), this.#context.clock);
    };

    // Refresh before reads that could be stale. A plain write needs no refresh here, because the leader catches up
    // before it decides.
    if (known !== undefined || (read !== undefined && !endpoint.isImmutable?.(dependencies, call)))
      await node.reads.ready();
    checkAccess(endpoint, call);
    const found = known && (await permitted(known).catch(unlessRestError));
    if (found !== undefined) return respond(request, 200, found);
    if (write !== undefined)
      return this.#change(node, () => permitted(write), request, body, endpoint.isNonIdempotent?.(call) === true);
    return respond(request, 200, await readOrRefresh(node.log, () => read && permitted(read)));
  }

  /** Code path: registration, step 3 — waits for a leader, and tries again if the leader changes. */
  async #change(
    { election, writer, log }: RegistryNode,
    decide: () => Promise<RegistryDecision>,
    request: HttpRequest,
    body: unknown,
    isNonIdempotent: boolean,
  ): Promise<HttpResponse> {
    const endMs = this.#context.clock.monotonicMs() + CHANGE_TIMEOUT_MS;
    let failure = new RestError(50004, 'Error while forwarding the request: the leader is unknown');

    for (;;) {
      const leader = await election.elected(CHANGE_TIMEOUT_MS);
      if (leader === undefined || this.#context.clock.monotonicMs() > endMs) throw failure;

      try {
        if (leader.writer !== undefined) {
          const result = await writer.write(decide, request.signal);
          this.#metrics.changes.add();
          return respond(request, 200, result);
        }
        return await this.#forward(log, leader.url, request, body);
      } catch (error) {
        // A forwarded request is not retried here: the node that forwarded it looks for the next leader.
        if (isForwarded(request) || !(error instanceof RestError) || !isLeaderLost(error)) throw error;
        if (isNonIdempotent && !isUnsent(error)) throw error;
        failure = error;
        // Wait only briefly for a new leader, because the same leader may recover, such as after late heartbeats.
        await election.elected(RETRY_DELAY_MS, leader.term);
      }
    }
  }

  async #forward(log: SchemaLog, leaderUrl: string, request: HttpRequest, body: unknown): Promise<HttpResponse> {
    this.#metrics.forwarded.add();
    const response = await forward(leaderUrl, request, body, this.#options.http ?? {});
    // Catch up before responding, because the client may read its change from this node next.
    if (response.status < 300)
      await log.refresh().catch((error: unknown) => this.#context.logger.warn({ error }, 'cannot read the change yet'));
    return response;
  }

  #restError(error: unknown): RestError {
    if (error instanceof RestError) return error;
    this.#context.logger.error({ error }, 'request failed');
    if (!(error instanceof KafkaError)) return new RestError(500, 'Internal Server Error');
    if (error.code === 'MESSAGE_TOO_LARGE')
      return new RestError(42209, 'Register operation failed because schema is too large');
    if (error.code === 'TIMEOUT') return new RestError(50002, 'Write operation timed out');
    return new RestError(50001, `Error in the backend data store: ${error.message}`);
  }
}

/**
 * Runs a read. If the read finds nothing, this refreshes the state and runs the read again. Another node may have
 * registered the missing item a moment ago.
 */
async function readOrRefresh(log: SchemaLog, read: () => unknown): Promise<unknown> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof RestError) || !isMissing(error)) throw error;
    await log.refresh();
    return read();
  }
}

/** Returns whether the error reports a missing subject, version, schema or setting, as opposed to a plain HTTP 404. */
const isMissing = ({ status, errorCode }: RestError): boolean => status === 404 && errorCode !== 404;

/** Swallows a RestError: this node may lag, so only the leader may reject a change. */
function unlessRestError(error: unknown): undefined {
  if (error instanceof RestError) return undefined;
  throw error;
}

/**
 * Returns whether the headers show that there is no body. An HTTP/2 request can have a body without Content-Length. So
 * an empty HTTP/2 body without that header is not recognized here, and counts as invalid JSON.
 */
function isEmpty({ headers }: HttpRequest): boolean {
  const length = headers['content-length'];
  return length === undefined
    ? headers['transfer-encoding'] === undefined && headers[':method'] === undefined
    : length === '0';
}

function hasAcceptedType({ headers }: HttpRequest): boolean {
  const type = headers['content-type'];
  return type === undefined || ACCEPTED_TYPES.test(type);
}

function respond({ headers }: HttpRequest, status: number, value: unknown): HttpResponse {
  if (value === undefined) return { status: 204, headers: {}, body: '' };
  const isLong = Array.isArray(value) && value.length > ITEMS_PER_PIECE;
  const content = value instanceof RawText ? value.text : isLong ? listPieces(value) : JSON.stringify(value);
  return text(status, content, acceptedType(headers.accept));
}

/** Serializes a list as JSON in pieces, so that the node can serve other requests while it sends a long list. */
function* listPieces(items: readonly unknown[]): Generator<string> {
  for (let start = 0; start < items.length; start += ITEMS_PER_PIECE) {
    const piece = JSON.stringify(items.slice(start, start + ITEMS_PER_PIECE));
    yield `${start === 0 ? '[' : ','}${piece.slice(1, -1)}`;
  }
  yield ']';
}

/** Renders an error that occurs before an endpoint is called, such as an unknown path. */
function renderError({ status, message }: HttpError): HttpResponse {
  const content = { error_code: status, message: HTTP_MESSAGES[status] ?? message };
  return text(status, JSON.stringify(content), DEFAULT_CONTENT_TYPE);
}
