/**
 * Sends each request to this controller and a reference, and asserts equal responses; at the end, equal records in both
 * logs.
 */
import assert from 'node:assert/strict';
import { ApiError, apiCodecs } from '@skarab/protocol';
import type { MetadataImage } from '../../src/core/image/metadata-image.ts';
import type { TopicIds } from './ids.ts';
import { OurController } from './our-controller.ts';

/** The JVM's controller, or its recorded results. */
export interface ReferenceController {
  /** The port of its listener, which its records contain. */
  readonly port: number;
  /** Returns the response as text. Recordings store `describeRequest()` with it. */
  respond(
    apiKey: number,
    version: number,
    makeRequest: (idOf: TopicIds) => object,
    describeRequest: () => string,
  ): Promise<string>;
  restart(): Promise<void>;
  /** Stops the controller and returns the content of its log. */
  log(): Promise<string[]>;
}

/** The interface for scenarios. */
export class ComparedControllers {
  readonly #ours: OurController;
  readonly #reference: ReferenceController;

  private constructor(ours: OurController, reference: ReferenceController) {
    this.#ours = ours;
    this.#reference = reference;
  }

  static async start(reference: ReferenceController, releaseVersion: string): Promise<ComparedControllers> {
    return new ComparedControllers(await OurController.start(reference.port, releaseVersion), reference);
  }

  get image(): MetadataImage {
    return this.#ours.image;
  }

  get logEndOffset(): number {
    return this.#ours.logEndOffset;
  }

  /** Sends a request to both controllers, asserts that the responses are equal, and returns this controller's. */
  async call<Response>(
    apiKey: number,
    version: number,
    makeRequest: (idOf: TopicIds) => object,
  ): Promise<Response | ApiError> {
    const { ids } = this.#ours;
    // `describe` replaces the IDs of existing topics; topics created by this request have none yet.
    const shown = `${apiCodecs.get(apiKey)?.request.name} v${version} ${ids.describe(makeRequest(ids.of))}`;
    const [{ response }, theirs] = await Promise.all([
      this.#ours.call(apiKey, version, makeRequest),
      this.#reference.respond(apiKey, version, makeRequest, () => shown),
    ]);
    if (response instanceof ApiError) {
      const errors = new Set(errorsOf(JSON.parse(theirs)));
      assert.deepEqual(errors, new Set([response.errorCode]), `${shown} → ${theirs}`);
    } else if (response instanceof Error) throw response;
    else assert.equal(ids.describe(response), theirs, shown);
    return response as Response | ApiError;
  }

  /** Restarts both controllers. */
  async restart(): Promise<void> {
    await this.#ours.restart();
    await this.#reference.restart();
  }

  /** Stops both controllers and asserts that their logs are equal. */
  async compareLogs(): Promise<void> {
    await this.#ours.stop();
    const ours = this.#ours.log();
    const theirs = await this.#reference.log();
    // Line by line, because the diff of two long lists takes very long.
    for (const [index, line] of theirs.entries()) assert.equal(ours[index], line);
    assert.equal(ours.length, theirs.length);
  }
}

/** Returns every error code in a response. */
function errorsOf(value: unknown, key = ''): number[] {
  if (key === 'errorCode') return [value as number];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, item]) => errorsOf(item, name));
}
