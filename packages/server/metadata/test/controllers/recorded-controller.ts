/**
 * Recorded results of the JVM's controller, for comparisons without a JVM.
 *
 * Layout of a file: the port; for each call one line with the beginning of the request and one with the response;
 * `----`; the log.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import type { ReferenceController } from './compared-controllers.ts';

const END = '----';
const MAX_REQUEST_LENGTH = 100;
const shorten = (request: string): string => request.slice(0, MAX_REQUEST_LENGTH);

/** Replays a recording. */
export class RecordedController implements ReferenceController {
  readonly port: number;
  readonly #lines: string[];

  constructor(file: string) {
    this.#lines = readFileSync(file, 'utf8').split('\n');
    this.port = Number(this.#lines.shift());
  }

  async respond(_apiKey: number, _version: number, _make: unknown, describeRequest: () => string): Promise<string> {
    const request = this.#lines.shift();
    assert.equal(shorten(describeRequest()), request, 'the request differs from the recorded one');
    return this.#lines.shift() ?? '';
  }

  async restart(): Promise<void> {}

  async log(): Promise<string[]> {
    assert.equal(this.#lines.shift(), END);
    return this.#lines.slice(0, -1);
  }
}

/** Forwards requests to a controller and records its results. */
export class RecordingController implements ReferenceController {
  readonly #reference: ReferenceController;
  readonly #file: string;
  readonly #lines: string[];

  constructor(reference: ReferenceController, file: string) {
    this.#reference = reference;
    this.#file = file;
    this.#lines = [String(reference.port)];
  }

  get port(): number {
    return this.#reference.port;
  }

  async respond(...call: Parameters<ReferenceController['respond']>): Promise<string> {
    const response = await this.#reference.respond(...call);
    this.#lines.push(shorten(call[3]()), response);
    return response;
  }

  restart(): Promise<void> {
    return this.#reference.restart();
  }

  async log(): Promise<string[]> {
    const log = await this.#reference.log();
    writeFileSync(this.#file, [...this.#lines, END, ...log, ''].join('\n'));
    return log;
  }
}
