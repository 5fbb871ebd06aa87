export { CallableThread, serveCalls } from './callable-thread.ts';
export { defaultErrorCodec, type ErrorCodec } from './error-codec.ts';
export { type ThreadCalls, transferring } from './thread-calls.ts';
