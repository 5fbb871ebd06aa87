/**
 * Header keys are UTF-8 by the protocol, but brokers do not check that, and some clients write other bytes. To keep
 * those through decoding and encoding, each byte above 127 of such a key becomes a lone surrogate, as with Python's
 * `surrogateescape`. No valid key decodes to one.
 */

const ESCAPE = 0xdc00;
const ESCAPED = /^[^\u0080-\udc7f\udd00-\uffff]*$/;

export function decodeHeaderKey(view: Uint8Array): string {
  const bytes = Buffer.from(view.buffer, view.byteOffset, view.byteLength);
  const text = bytes.toString('utf8');
  if (!text.includes('\ufffd') || bytes.equals(Buffer.from(text))) return text;
  return bytes.toString('latin1').replace(/[\x80-\xff]/g, (byte) => String.fromCharCode(ESCAPE + byte.charCodeAt(0)));
}

/** Returns the bytes of an escaped key, or else the key itself, which is written as UTF-8. */
export const encodeHeaderKey = (key: string): string | Uint8Array =>
  key.isWellFormed() || !ESCAPED.test(key) ? key : Buffer.from(key, 'latin1');
