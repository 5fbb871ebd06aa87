/**
 * The server that Connect's conformance tests call: our HTTP server and dispatcher with their own service.
 *
 * Usage: conformance-server.ts DIRECTORY, which has the .proto files of connectrpc.com/conformance. Prints what a
 * server must write to the runner, a size and a ServerCompatResponse, in base64.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { create, createRegistry, type DescMessage, type Message, type Registry, toBinary } from '@bufbuild/protobuf';
import { fileDesc } from '@bufbuild/protobuf/codegenv2';
import { type Any, anyPack, file_google_protobuf_any } from '@bufbuild/protobuf/wkt';
import {
  ConnectError,
  createConnectRouter,
  createContextValues,
  type HandlerContext,
  type MethodImpl,
} from '@connectrpc/connect';
import { compressionGzip } from '@connectrpc/connect-node';
import { silentLogger, systemClock } from '@skarab/base';
import { HttpServer } from '@skarab/http';
import { type NamedSchema, ProtobufSchema } from '@skarab/schemas';
import { CallDispatcher } from '../src/rpc/call-dispatcher.ts';

interface Header {
  readonly name: string;
  readonly value: readonly string[];
}

interface WantedError {
  readonly code: number;
  readonly message?: string;
  readonly details: readonly Any[];
}

interface UnaryDefinition {
  readonly responseHeaders: readonly Header[];
  readonly responseTrailers: readonly Header[];
  readonly response:
    | { case: 'responseData'; value: Uint8Array }
    | { case: 'error'; value: WantedError }
    | { case: undefined };
  readonly responseDelayMs: number;
}

interface StreamDefinition {
  readonly responseHeaders: readonly Header[];
  readonly responseTrailers: readonly Header[];
  readonly responseData: readonly Uint8Array[];
  readonly responseDelayMs: number;
  readonly error?: WantedError;
}

type UnaryRequest = Message & { readonly responseDefinition?: UnaryDefinition };
type StreamRequest = Message & { readonly responseDefinition?: StreamDefinition; readonly fullDuplex?: boolean };

const PACKAGE = 'connectrpc.conformance.v1';
/** What the tests expect of servers with a limit. */
const MAX_MESSAGE_BYTES = 200 << 10;
const registry = loadRegistry(process.argv[2]!);
const service = registry.getService(`${PACKAGE}.ConformanceService`)!;
const typeOf = (name: string): DescMessage => registry.getMessage(name.includes('.') ? name : `${PACKAGE}.${name}`)!;
const requestInfo = typeOf(`${PACKAGE}.ConformancePayload.RequestInfo`);

function loadRegistry(directory: string): Registry {
  const files = [file_google_protobuf_any];
  const references: NamedSchema[] = [];
  for (const name of ['config', 'service', 'server_compat']) {
    const path = `connectrpc/conformance/v1/${name}.proto`;
    const text = readFileSync(join(directory, path), 'utf8');
    const schema = new ProtobufSchema(text, references, path);
    const imports = schema.file.dependency.map((wanted) => files.find(({ proto }) => proto.name === wanted)!);
    files.push(fileDesc(schema.serializedText(), imports));
    references.push({ name: path, text });
  }
  return createRegistry(...files);
}

/** Describes a call to its client. */
function infoOf({ requestHeader, timeoutMs, requestMethod, url }: HandlerContext, requests: readonly Message[]) {
  const timeout = timeoutMs();
  return {
    requestHeaders: [...requestHeader].map(([name, value]) => ({ name, value: value.split(', ') })),
    ...(timeout !== undefined && { timeoutMs: BigInt(Math.round(timeout)) }),
    requests: requests.map((request) => anyPack(typeOf(request.$typeName), request)),
    ...(requestMethod === 'GET' && {
      connectGetInfo: {
        queryParams: [...new URL(url).searchParams].map(([name, value]) => ({ name, value: [value] })),
      },
    }),
  };
}

type Info = ReturnType<typeof infoOf>;

function addHeaders(context: HandlerContext, definition: UnaryDefinition | StreamDefinition | undefined): void {
  for (const { name, value } of definition?.responseHeaders ?? [])
    for (const one of value) context.responseHeader.append(name, one);
  for (const { name, value } of definition?.responseTrailers ?? [])
    for (const one of value) context.responseTrailer.append(name, one);
}

/** `info` is part of errors without a response before them. */
function errorOf({ code, message = '', details }: WantedError, info?: Info): ConnectError {
  const error = new ConnectError(message, code);
  error.details = details.map(({ typeUrl, value }) => ({ type: typeUrl.slice(typeUrl.lastIndexOf('/') + 1), value }));
  if (info !== undefined) error.details.push({ desc: requestInfo, value: info });
  return error;
}

async function respond(requests: readonly UnaryRequest[], context: HandlerContext) {
  const definition = requests[0]?.responseDefinition;
  const info = infoOf(context, requests);
  addHeaders(context, definition);
  if (definition !== undefined) await sleep(definition.responseDelayMs);
  const response = definition?.response;
  if (response?.case === 'error') throw errorOf(response.value, info);
  return { payload: { requestInfo: info, ...(response?.case === 'responseData' && { data: response.value }) } };
}

async function* stream(requests: AsyncIterable<StreamRequest>, context: HandlerContext) {
  let definition: StreamDefinition | undefined;
  let isFullDuplex: boolean | undefined;
  let received: StreamRequest[] = [];
  let sent = 0;

  const next = async (info: Partial<Info> | undefined) => {
    await sleep(definition!.responseDelayMs);
    return { payload: { data: definition!.responseData[sent++]!, ...(info && { requestInfo: info }) } };
  };

  for await (const request of requests) {
    received.push(request);
    if (isFullDuplex === undefined) {
      definition = request.responseDefinition;
      isFullDuplex = request.fullDuplex ?? false;
      addHeaders(context, definition);
    }
    if (!isFullDuplex) continue;
    if (sent >= (definition?.responseData.length ?? 0)) break;
    const info = infoOf(context, received);
    yield await next(sent === 0 ? info : { requests: info.requests });
    received = [];
  }

  if (definition === undefined) return;
  while (sent < definition.responseData.length) yield await next(sent === 0 ? infoOf(context, received) : undefined);
  if (definition.error !== undefined)
    throw errorOf(definition.error, sent === 0 ? infoOf(context, received) : undefined);
}

async function* only<Item>(item: Item): AsyncGenerator<Item> {
  yield item;
}

/** The types of the messages are known only at run time. */
const implementation: Readonly<Record<string, unknown>> = {
  unary: (request: UnaryRequest, context: HandlerContext) => respond([request], context),
  idempotentUnary: (request: UnaryRequest, context: HandlerContext) => respond([request], context),
  clientStream: async (requests: AsyncIterable<UnaryRequest>, context: HandlerContext) =>
    respond(await Array.fromAsync(requests), context),
  serverStream: (request: StreamRequest, context: HandlerContext) => stream(only(request), context),
  bidiStream: stream,
};

const router = createConnectRouter({
  acceptCompression: [compressionGzip],
  jsonOptions: { registry },
  readMaxBytes: MAX_MESSAGE_BYTES,
});
for (const method of service.methods) {
  const handler = implementation[method.localName];
  if (handler !== undefined) router.rpc(method, handler as MethodImpl<typeof method>);
}
const byPath = new Map(router.handlers.map((handler) => [handler.requestPath, handler]));
const dispatcher = new CallDispatcher({ clock: systemClock, handlers: byPath, logger: silentLogger });
const server = new HttpServer({
  host: '127.0.0.1',
  port: 0,
  routes: [],
  logger: silentLogger,
  nodeRoutes: [
    {
      prefix: '/',
      handle: (incoming, outgoing, { reserve }) => dispatcher.serve(incoming, outgoing, createContextValues(), reserve),
    },
  ],
});
await server.start();
const compatResponse = typeOf('ServerCompatResponse');
const response = toBinary(compatResponse, create(compatResponse, { host: '127.0.0.1', port: server.port }));
const size = Buffer.alloc(4);
size.writeUInt32BE(response.length);
console.log(Buffer.concat([size, response]).toString('base64'));
