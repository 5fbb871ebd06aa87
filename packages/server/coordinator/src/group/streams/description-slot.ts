/**
 * The topology description of one streams group, in the memory of its coordinator (KIP-1331).
 *
 * It ends with its group, so a deletion cannot fail, and nothing has to clean up. JVM Kafka's in-memory plugin loses a
 * description for good when the group moves to another broker. Here, the new coordinator asks for it again.
 */
import { decodeStreamsGroupTopologyDescriptionUpdateRequest, Reader } from '@skarab/protocol';
import type { TopologyDescription } from '@skarab/protocol/streams';

const FIRST_PAUSE_MS = 30_000;
const MAX_PAUSE_MS = 3_600_000;

export class DescriptionSlot {
  /** The encoded request that brought the description. Its size is exact, unlike that of decoded objects. */
  bytes: Uint8Array | null = null;
  #askAtMs = 0;
  #pauseMs = FIRST_PAUSE_MS;

  read(): TopologyDescription | null {
    const { bytes } = this;
    return bytes && decodeStreamsGroupTopologyDescriptionUpdateRequest(new Reader(bytes), 0).topologyDescription;
  }

  /** Whether to ask a member for the description now. The pause doubles, because members need not respond. */
  ask(nowMs: number): boolean {
    if (this.bytes !== null || nowMs < this.#askAtMs) return false;
    this.#askAtMs = nowMs + this.#pauseMs;
    this.#pauseMs = Math.min(2 * this.#pauseMs, MAX_PAUSE_MS);
    return true;
  }
}
