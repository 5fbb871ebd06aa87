/** Windows executables. Source: Microsoft's "PE Format". */

const PE32_PLUS = 0x20b;
/** From the start of the optional header: the position and size of the certificate table. */
const CERTIFICATE_ENTRY = 112 + 4 * 8;

/**
 * Marks a 64-bit executable as unsigned, and returns it. After files are embedded, its header still refers to Node's
 * signature at a position that has other bytes now. Windows would call that signature damaged, and `signtool` would
 * refuse to add one.
 */
export function withoutSignature(file: Buffer): Buffer {
  const optionalHeader = file.readUInt32LE(0x3c) + 24;
  if (file.readUInt16LE(optionalHeader) !== PE32_PLUS) throw new RangeError('The executable is not a 64-bit PE file');
  return file.fill(0, optionalHeader + CERTIFICATE_ENTRY, optionalHeader + CERTIFICATE_ENTRY + 8);
}
